package io.swarmd.agent.docker.request;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.SELContext;
import com.github.dockerjava.api.model.Volume;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.command.CreateContainerCmdImpl;
import io.swarmd.agent.exec.ResourceVariables;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.task.TaskName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The validated container settings of a task.
 *
 * @param task with its templates filled in
 * @param name name of the container
 * @param networks the container is created in the first one
 * @param files its secrets and configs
 * @param grace time between the stop signal and the kill
 */
public record TaskContainer(
    Task task,
    String name,
    ImageReference image,
    AuthConfig credentials,
    List<NetworkRequest> networks,
    List<VolumeRequest> volumes,
    List<TaskFile> files,
    Duration grace) {

  private static final ObjectMapper JSON = DockerClientConfig.getDefaultObjectMapper();
  private static final Pattern SAFE_ID = Pattern.compile("\\w[\\w.-]*");
  private static final String ATTEMPTS = "attempts:";

  /**
   * Reads the settings of a task.
   *
   * @param carried whether containers of this node can be in networks that span nodes
   * @throws IllegalArgumentException naming what is not supported or missing
   */
  public static TaskContainer of(Task task, boolean carried) {
    if (!task.getSpec().hasContainer()) {
      throw new IllegalArgumentException("unsupported runtime");
    }
    if (!SAFE_ID.matcher(task.getId()).matches()) {
      throw new IllegalArgumentException("task id \"" + task.getId() + "\" cannot be the name of a directory");
    }
    ContainerSpec spec = task.getSpec().getContainer();
    TaskContainer container = new TaskContainer(
        task,
        TaskName.of(task),
        ImageReference.parse(spec.getImage()),
        RegistryCredentials.parse(spec.getPullOptions().getRegistryAuth()),
        NetworkRequest.of(task, carried),
        TaskMounts.of(spec.getMountsList()).volumes(),
        TaskFile.of(task),
        ShownTask.grace(task));
    HostSettings.of(task);
    LabelSettings.check(task);
    return container;
  }

  /** The logins that came with the task, in the order in which to try them. */
  public List<AuthConfig> logins() {
    return logins(task.getSpec().getContainer().getPullOptions().getRegistryAuth());
  }

  /** The same from the text of the pull options. */
  public static List<AuthConfig> logins(String registryAuth) {
    AuthConfig credentials = RegistryCredentials.parse(registryAuth);
    String fallback = RegistryLogin.fallback(registryAuth);
    try {
      return List.of(credentials, RegistryCredentials.parse(fallback));
    } catch (IllegalArgumentException unreadable) {
      return List.of(credentials);
    }
  }

  /** The mount that a packed directory is sent into; empty for a file that is mounted itself. */
  public Optional<io.swarmd.api.Mount> mountFilledBy(TaskFile file) {
    return PackedFiles.filledMount(file.path(), task.getServiceAnnotations(), task.getSpec());
  }

  public TaskContainer withTask(Task changed) {
    return new TaskContainer(changed, name, image, credentials, networks, volumes, files, grace);
  }

  public List<TaskFile> mountedFiles() {
    return files.stream().filter(file -> mountFilledBy(file).isEmpty()).toList();
  }

  /** The same for a container whose network is prepared: the Engine connects it to none. */
  public TaskContainer withoutNetworks() {
    return new TaskContainer(task, name, image, credentials, List.of(), volumes, files, grace);
  }

  /** The JSON request that creates the container. Files and volumes are added to the mounts of the spec. */
  public ObjectNode request(List<Mount> fileMounts, VolumeMounts volumeMounts) {
    return request(fileMounts, volumeMounts, NodeDevices.UNKNOWN);
  }

  /** The same on a node that knows its devices. */
  public ObjectNode request(List<Mount> fileMounts, VolumeMounts volumeMounts, NodeDevices devices) {
    CreateContainerCmd request = new CreateContainerCmdImpl(sent -> {
      throw new IllegalStateException("this request is only a template and cannot be sent");
    }, null, image.text());
    filled(request, fileMounts, volumeMounts);
    ObjectNode json = JSON.valueToTree(request);
    LabelSettings.addTo(json, task);
    if (OneOff.is(task)) {
      // The end of the client's input reaches the command, and the output is for the client alone.
      json.put("StdinOnce", true).withObject("/HostConfig").putObject("LogConfig").put("Type", "none");
    }
    DeviceRequests.addTo((ObjectNode) json.get("HostConfig"), task, devices);
    // The library does not support driver options of an endpoint.
    networks.stream().limit(1).filter(network -> !network.predefined()).forEach(network -> json
        .putObject("NetworkingConfig").putObject("EndpointsConfig").set(network.name(), JSON.valueToTree(network.endpoint())));
    return json;
  }

  /** Moves all tmpfs mounts of a request to {@code HostConfig.Tmpfs}, whose options Podman passes on unchanged. */
  public void useTmpfsText(ObjectNode request) {
    if (request.at("/HostConfig/Mounts") instanceof ArrayNode mounts) {
      mounts.removeIf(mount -> mount.path("Type").asText().equals("tmpfs"));
    }
    task.getSpec().getContainer().getMountsList().stream().filter(mount -> mount.getType() == io.swarmd.api.Mount.Type.TMPFS)
        .forEach(mount -> request.withObject("/HostConfig/Tmpfs").put(mount.getTarget(), TaskMounts.TmpfsText.of(mount)));
  }

  private void filled(CreateContainerCmd request, List<Mount> fileMounts, VolumeMounts volumeMounts) {
    ContainerSpec spec = task.getSpec().getContainer();
    request.withLabels(TaskLabels.of(task)).withEnv(environment())
        .withTty(spec.getTty()).withStdinOpen(spec.getOpenStdin());
    if (!spec.getHostname().isEmpty()) {
      request.withHostName(spec.getHostname());
    }
    if (!spec.getUser().isEmpty()) {
      request.withUser(spec.getUser());
    }
    if (!spec.getDir().isEmpty()) {
      request.withWorkingDir(spec.getDir());
    }
    if (!spec.getStopSignal().isEmpty()) {
      request.withStopSignal(spec.getStopSignal());
    }
    if (spec.hasStopGracePeriod()) {
      // Used when the Engine stops the container without the agent, for example at its own end.
      request.withStopTimeout(graceSeconds());
    }
    if (spec.getCommandCount() > 0) {
      request.withEntrypoint(spec.getCommandList());
    }
    if (spec.getArgsCount() > 0) {
      request.withCmd(spec.getArgsList());
    }
    if (spec.hasHealthcheck()) {
      request.withHealthcheck(HealthChecks.of(spec.getHealthcheck()));
    }
    request.withHostConfig(host(request, fileMounts, volumeMounts));
  }

  private HostConfig host(CreateContainerCmd request, List<Mount> fileMounts, VolumeMounts volumeMounts) {
    HostConfig host = HostSettings.of(task);
    TaskMounts wanted = TaskMounts.of(task.getSpec().getContainer().getMountsList());
    List<Mount> mounts = new ArrayList<>(wanted.mounts());
    mounts.addAll(fileMounts.stream().filter(file -> !isLabelled(file)).toList());
    host.withBinds(fileMounts.stream().filter(TaskContainer::isLabelled).map(file -> new Bind(
        file.getSource(), new Volume(file.getTarget()), AccessMode.ro, SELContext.single)).toList());
    mounts.addAll(volumeMounts.directories());
    if (!volumeMounts.devices().isEmpty()) {
      host.withDevices(volumeMounts.devices());
    }
    if (!mounts.isEmpty()) {
      host.withMounts(mounts);
    }
    if (!wanted.temporary().isEmpty()) {
      host.withTmpFs(wanted.temporary());
    }
    List<PortConfig> ports = HostPorts.of(task.getEndpoint().getPortsList());
    if (!ports.isEmpty()) {
      request.withExposedPorts(ports.stream().map(HostPorts::exposed).toList());
      host.withPortBindings(HostPorts.bindings(ports, task.getServiceAnnotations()));
    }
    networks.stream().findFirst().ifPresent(network -> host.withNetworkMode(network.name()));
    resolver().ifPresent(gateway -> host.withDns(gateway).withDnsOptions(persistent(host.getDnsOptions())));
    return host;
  }

  /**
   * Whether a secret or config is mounted in the form in which Engines label it for SELinux: confined containers cannot read
   * other files. This form has no way to write a colon.
   */
  private static boolean isLabelled(Mount file) {
    return !file.getTarget().contains(":");
  }

  /**
   * Adds resolver options that repeat unanswered queries. While our daemon restarts, no names are resolved, and by default
   * clients give up after two attempts.
   */
  private static List<String> persistent(List<String> given) {
    List<String> options = given == null ? new ArrayList<>() : new ArrayList<>(given);
    if (options.stream().noneMatch(option -> option.startsWith(ATTEMPTS))) {
      options.add(ATTEMPTS + 5);
    }
    return options;
  }

  /**
   * The name server for names that the Engine does not know: the cluster's, at the gateway address of one of its networks. It
   * forwards to the servers that the task sets.
   */
  private Optional<String> resolver() {
    return networks.stream().noneMatch(NetworkRequest::isCarried) ? Optional.empty()
        : task.getNetworksList().stream().map(NetworkAttachment::getNetwork)
            .filter(network -> !network.getSpec().getIngress() && network.getDriverState().getName()
                .equals(NetworkRequest.OVERLAY))
            .flatMap(network -> network.getIpam().getConfigsList().stream())
            .map(IPAMConfig::getGateway).filter(gateway -> !gateway.isEmpty() && !gateway.contains(":")).findFirst();
  }

  private List<String> environment() {
    List<String> environment = new ArrayList<>(task.getSpec().getContainer().getEnvList());
    ResourceVariables.environment(task).forEach((name, value) -> environment.add(name + "=" + value));
    return environment;
  }

  /** The grace period in whole seconds, rounded up. */
  public int graceSeconds() {
    return Math.toIntExact(Math.min(Integer.MAX_VALUE, grace.plusNanos(999_999_999).toSeconds()));
  }

  /** Parses the registry credentials in a spec: a JSON object in the URL-safe form of base64. */
  static final class RegistryCredentials {

    private static final ObjectMapper JSON = DockerClientConfig.getDefaultObjectMapper();

    private RegistryCredentials() {}

    /**
     * The credentials; empty for an empty text.
     *
     * @throws IllegalArgumentException if the text is invalid; the message never contains it
     */
    static AuthConfig parse(String encoded) {
      if (encoded.isEmpty()) {
        return new AuthConfig();
      }
      try {
        String standard = encoded.replace('+', '-').replace('/', '_');
        byte[] json = Base64.getUrlDecoder().decode(standard.getBytes(StandardCharsets.US_ASCII));
        // The library's default address is Docker Hub's. The containerd image store would use the login only there.
        AuthConfig login = JSON.readerForUpdating(new AuthConfig().withRegistryAddress("")).readValue(json);
        return login.equals(new AuthConfig().withRegistryAddress("")) ? new AuthConfig() : login;
      } catch (JacksonException | IllegalArgumentException unreadable) {
        throw new IllegalArgumentException("pull_options.registry_auth is not the base64 form of a JSON object");
      } catch (IOException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }
}
