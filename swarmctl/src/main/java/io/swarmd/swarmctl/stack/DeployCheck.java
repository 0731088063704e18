package io.swarmd.swarmctl.stack;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestDeploymentResponse;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Project;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.files.UploadedFileName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.service.LeaderRelease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds everything that would stop a deploy halfway, before anything is created (docs/reference/compose-files/deploys.md, 11).
 *
 * @param problems collects each with its file and line
 */
record DeployCheck(Project project, StackSpecs wanted, StoredStack stored, List<Problem> problems) {

  /** Managers accept 4 MiB per request. */
  static final int MAX_REQUEST_BYTES = 3 << 20;
  /** Maps phrases in a service's rejection to the attribute concerned. The first match wins. */
  private static final List<Map.Entry<String, String>> ATTRIBUTES = List.of(
      Map.entry("expanding env", "environment"), Map.entry("expanding hostname", "hostname"),
      Map.entry("update config", "deploy.update_config"), Map.entry("update-", "deploy.update_config"),
      Map.entry("fixed address", "networks"), Map.entry(SharedNamespace.NETWORK.label(), "network_mode"),
      Map.entry("would corrupt", "volumes"), Map.entry(": label " + BackupLabels.SCHEDULE, "volumes"),
      Map.entry("label ", "deploy.labels"), Map.entry("constraint", "deploy.placement"), Map.entry("port '", "ports"),
      Map.entry("port published", "ports"), Map.entry("mount", "volumes"), Map.entry("secret references", "secrets"),
      Map.entry("config references", "configs"), Map.entry("HealthConfig", "healthcheck"), Map.entry(" image ", "image"));

  /** Checks that external objects exist, and that no service changes its mode. */
  void checkStored() {
    project.networks().forEach((key, network) -> {
      String name = StackSpecs.name(network);
      if (network.external() && !stored.networks.containsKey(name)) {
        problems.add(project.problem("is external, but there is no network " + name
            + ": create it first with swarmctl network create --driver overlay --name " + name, "networks", key));
      }
    });
    project.services().values().forEach(service -> service.networking().networkMode()
        .filter(mode -> !mode.equals("none") && !GroupLabels.isShared(mode) && !stored.networks.containsKey(mode))
        .ifPresent(mode -> problems.add(
            project.problem("is " + mode + ", which this cluster does not have", "services", service.name(), "network_mode"))));
    checkExternal("secrets", project.secrets(), stored.secrets);
    checkExternal("configs", project.configs(), stored.configs);
    wanted.services.forEach((name, spec) -> {
      Service service = stored.services.get(name);
      if (service != null && service.getSpec().getModeCase() != spec.getModeCase()) {
        reject("cannot change its mode: remove service " + name + " first", wanted.origin(StackSpecs.SERVICE, name));
      }
    });
  }

  private void checkExternal(String kind, Map<String, FileObject> objects, Map<String, ?> present) {
    objects.forEach((key, object) -> {
      if (object.external() && !present.containsKey(object.name())) {
        reject("is external, but there is no such object " + object.name() + ": create it first", List.of(kind, key));
      }
    });
  }

  private void reject(String text, List<String> path) {
    Problem problem = project.problem(text, path.toArray(String[]::new));
    if (!problems.contains(problem)) {
      problems.add(problem);
    }
  }

  /** All objects of the deploy. Images not yet built have a placeholder name. */
  TestDeploymentRequest request() {
    TestDeploymentRequest.Builder request = TestDeploymentRequest.newBuilder().addAllNetworks(wanted.networks.values())
        .addAllSecrets(wanted.secrets.values()).addAllConfigs(wanted.configs.values()).addAllVolumes(wanted.volumes.values())
        .addAllServices(wanted.services.values());
    for (ServiceSpec.Builder spec : request.getServicesBuilderList()) {
      if (spec.getTask().getContainer().getImage().isEmpty()) {
        // Equal placeholders would look like copies of one service.
        spec.getTaskBuilder().getContainerBuilder()
            .setImage(project.name() + "-built" + Integer.toHexString(spec.getAnnotations().getName().hashCode()));
      }
    }
    if (request.build().getSerializedSize() > MAX_REQUEST_BYTES) {
      request.getConfigsBuilderList().stream().filter(config -> config.getData().size() < SentFile.CONFIG_BOUND)
          .filter(config -> stored.has(config.build()) || UploadedFileName.isUploadedFile(config.getAnnotations()))
          .forEach(config -> config.setData(stored.has(config.build()) ? ByteString.EMPTY : config.getData().substring(0, 1)));
    }
    return request.build();
  }

  /**
   * Dry-runs the whole deploy on a copy of the managers' state. Returns the result for each object.
   *
   * @param removed the services that the deploy removes first
   */
  List<TestedObject> testOnManagers(Invocation in, List<Service> removed) {
    wanted.services.forEach((name, spec) -> {
      try {
        LeaderRelease.check(stored::managers, stored.services.getOrDefault(name, Service.getDefaultInstance()), spec);
      } catch (CommandException tooOld) {
        reject("is rejected: " + tooOld.getMessage(), wanted.origin(StackSpecs.SERVICE, name));
      }
    });
    if (!problems.isEmpty()) {
      return List.of();
    }
    TestDeploymentResponse response;
    try {
      response = in.access().testDeployment(
          request().toBuilder().addAllRemovedServices(removed.stream().map(StoredStack::name).toList()).build());
    } catch (StatusRuntimeException unanswered) {
      // Early-release managers, or a stack too large to test. Each call of the deploy is still validated.
      return List.of();
    }
    // Managers of earlier releases neither remove services in a test nor free their ports.
    boolean knowsPorts = response.getFreesPorts() || stored.services.isEmpty();
    List<TestedObject> refused = response.getObjectsList().stream().filter(object -> !object.getRefusal().isEmpty())
        .filter(object -> knowsPorts || !ReasonCode.PORT_IN_USE.isIn(object.getRefusal()))
        .filter(object -> response.getFreesPorts() || removed.isEmpty() || !ReasonCode.OVER_QUOTA.isIn(object.getRefusal()))
        .toList();
    refused.stream().filter(object -> refused.stream().noneMatch(cause -> isCausedBy(object, cause))).forEach(this::reject);
    return response.getObjectsList();
  }

  /** Whether all calls succeed in this order. The services that it removes last still have their routes in the test. */
  boolean accepts(Invocation in, WriteOrder order) {
    try {
      return in.access().testDeployment(request().toBuilder().clearServices().addAllServices(order.written())
              .addAllRemovedServices(order.removedFirst().stream().map(StoredStack::name).toList()).build())
          .getObjectsList().stream()
          .allMatch(tested -> tested.getRefusal().isEmpty() || ReasonCode.ROUTE_NOT_SERVED.name().equals(tested.getReason()));
    } catch (StatusRuntimeException unanswered) {
      return false;
    }
  }

  /** Whether a service failed only because an object it needs was rejected. */
  private static boolean isCausedBy(TestedObject service, TestedObject cause) {
    return ReasonCode.DEPENDENCY_MISSING.matches(service.getReason(), service.getRefusal())
        && service.getRefusal().contains(cause.getKind() + " " + cause.getName());
  }

  /** Managers see the labels of a local volume on each service that mounts it. */
  private Optional<String> volumeWithWrongLabel(String rejection) {
    return project.volumes().entrySet().stream().filter(volume -> !volume.getValue().labels().isEmpty()
        && rejection.contains("volume " + volume.getValue().name() + ": label ")).map(Map.Entry::getKey).findFirst();
  }

  private void reject(TestedObject object) {
    List<String> path = new ArrayList<>(wanted.origin(object.getKind(), object.getName()));
    Optional<String> volume = volumeWithWrongLabel(object.getRefusal());
    if (volume.isPresent()) {
      path = List.of("volumes", volume.get(), "labels");
    } else if (object.getKind().equals(StackSpecs.SERVICE) && !path.isEmpty()) {
      Set<String> written = wanted.source(object.getName()).attributes();
      ATTRIBUTES.stream().filter(words -> object.getRefusal().contains(words.getKey()))
          .map(words -> List.of(words.getValue().split("\\.", -1))).filter(attribute -> written.contains(attribute.getFirst()))
          .findFirst().ifPresent(path::addAll);
    }
    reject((path.isEmpty() ? object.getKind() + " " + object.getName() + " " : "") + "is rejected: "
        + FailureReason.of(Status.UNKNOWN.withDescription(object.getRefusal())), path);
  }
}
