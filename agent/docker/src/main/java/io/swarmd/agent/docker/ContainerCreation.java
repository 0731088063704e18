package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.Mount;
import io.swarmd.agent.docker.device.EngineDevices;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.docker.request.VolumeMounts;
import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.TaskState;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.engine.EngineApi;
import io.swarmd.model.engine.NewerOption;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Creates the container of a task, and before it everything that it needs. Existing objects are not changed. */
record ContainerCreation(TaskContainer wanted, EngineDevices devices, PayloadTemplates payloads,
    Function<String, MountedVolume> volumes, DockerExecutorContext context, ImagePull pull) {

  /**
   * Creates the container without starting it; blocks.
   *
   * @throws IllegalStateException if the name is in use, or the Engine would ignore an option that the task requires
   */
  Container run() {
    requireOptions();
    context.networks().make(wanted.networks());
    makeVolumes();
    ImagePull.LocalImage image = pull.await();
    // If a task has a container after all, the Engine refuses the name.
    boolean isNewHere = wanted.task().getStatus().getStateValue() < TaskState.PREPARING_VALUE;
    Container made = isNewHere ? create(image) : find().orElseGet(() -> create(image));
    if (!made.isOfTask(wanted.task().getId())) {
      throw new IllegalStateException("a container that this swarm did not create has the task's name: remove "
          + made.id() + ", " + wanted.name());
    }
    if (made.isNew()) {
      context.networks().connect(made.id(), wanted.networks(), made.networks());
    }
    return made;
  }

  private void requireOptions() {
    List<NewerOption> asked = NewerOption.of(wanted.task().getSpec());
    // The docker command sets "init" in each service, and every Engine knows that.
    if (NewerOption.missing(asked, new EngineApi(0), false).isEmpty()) {
      return;
    }
    context.engine().api().ifPresent(api -> NewerOption.missing(asked, api, false).ifPresent(missing -> {
      throw new IllegalStateException(missing + ", this node's Engine supports " + api);
    }));
  }

  private Optional<Container> find() {
    return Container.find(context.engine(), wanted.name());
  }

  private void makeVolumes() {
    wanted.volumes().forEach(volume -> context.engine().ask(client -> client.createVolumeCmd()
        .withName(volume.name()).withLabels(volume.labels())
        .withDriver(volume.driver().getName().isEmpty() ? "local" : volume.driver().getName())
        .withDriverOpts(volume.driver().getOptionsMap()).exec()));
  }

  /** A secret takes the place of a plain variable with its name. */
  private void addSecretVariables(ObjectNode request) {
    SecretVariables.values(wanted.task(), id -> payloads.secret(id).data()).forEach((name, value) -> request.withArray("Env")
        .removeIf(entry -> entry.asText().split("=", 2)[0].equals(name)).add(name + "=" + value));
  }

  /** Podman 4.3 refuses Docker's word for an address of the machine. */
  private void resolveHostGateway(ObjectNode request) {
    String word = ":host-gateway";
    if (request.at("/HostConfig/ExtraHosts") instanceof ArrayNode hosts) {
      for (int at = 0; at < hosts.size(); at++) {
        String entry = hosts.get(at).asText();
        if (entry.endsWith(word)) {
          String gateway = request.at("/HostConfig/NetworkMode").asText().equals("host") ? "127.0.0.1"
              : context.engine().json("/networks/podman").at("/IPAM/Config/0/Gateway").asText();
          hosts.set(at, entry.substring(0, entry.length() - word.length()) + ":" + gateway);
        }
      }
    }
  }

  /** Podman keeps the {@code noexec} of the node's {@code /run}, and Docker does not. Only Podman knows the option. */
  private static void allowScripts(ObjectNode request, List<Mount> files) {
    if (request.path("HostConfig").path("Binds") instanceof ArrayNode binds) {
      for (int at = 0; at < binds.size(); at++) {
        String bind = binds.get(at).asText();
        if (files.stream().anyMatch(file -> bind.startsWith(file.getSource() + ":"))) {
          binds.set(at, bind + ",exec");
        }
      }
    }
  }

  private Container create(ImagePull.LocalImage image) {
    NamespaceOwners owners = NamespaceOwners.of(wanted.task(), context.engine());
    List<Mount> files = wanted.files().isEmpty() ? List.of()
        : context.files().orElseThrow().make(wanted.task().getId(), wanted.mountedFiles());
    try {
      ObjectNode request = withEarlierVolumes(image).request(files, VolumeMounts.of(wanted.task(), volumes), devices.found());
      devices.applyCdi(request);
      addSecretVariables(request);
      context.defaults().addTo(request, wanted.task(), image.name(), context.probing());
      context.preparedFor(wanted).ifPresent(networks -> networks.prepare(wanted.task()).addTo(request));
      if (context.probing()) {
        ContainerProbe.disablePodmanCheck(context.engine(), request, image.name());
        resolveHostGateway(request);
        allowScripts(request, files);
        wanted.useTmpfsText(request);
      }
      owners.addTo(request);
      context.engine().create(wanted.name(), request.put("Image", image.name()));
    } catch (EngineRefusal refused) {
      if (find().isEmpty()) {
        throw explain(refused);
      }
    }
    Container made = find().orElseThrow(() -> new IllegalStateException("container " + wanted.name() + " was removed"));
    boolean hasOtherImage = image.id().filter(id -> !id.equals(made.inspected().getImageId())).isPresent();
    if (made.isOfTask(wanted.task().getId()) && made.isNew() && hasOtherImage) {
      context.remove(made.id());
      pull.repeat();
      throw new TemporaryFailure("the name " + image.name() + " was reassigned to a different image");
    }
    return made;
  }

  private TaskContainer withEarlierVolumes(ImagePull.LocalImage image) {
    Supplier<Set<String>> declared = () -> context.engine().json("/images/" + image.name() + "/json").at("/Config/Volumes")
        .propertyStream().map(Map.Entry::getKey).collect(Collectors.toSet());
    return context.moves().anonymous().map(kept -> wanted.withTask(kept.handOver(wanted.task(), declared))).orElse(wanted);
  }

  private RuntimeException explain(EngineRefusal refused) {
    // Engines have no code for this. Users of Compose expect the directory to be created.
    if (refused.answer().contains("bind source path does not exist")
        && !Stack.of(wanted.task().getServiceAnnotations()).isEmpty()) {
      return new IllegalStateException(refused.getMessage() + "; restore it on this node. For an empty directory, run "
          + "\"swarmctl volume home\" if it is pinned, or else set the service label "
          + ContainerSetting.CREATE_HOST_PATH.label() + "=true", refused);
    }
    // The image or a network may have been removed since another task found it.
    if (refused.isNotFound() && pull.repeatOnce()) {
      context.networks().makeAgain(wanted.networks());
      return new TemporaryFailure(refused.getMessage(), refused);
    }
    return refused;
  }
}
