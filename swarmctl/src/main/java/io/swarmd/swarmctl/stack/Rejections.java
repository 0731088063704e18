package io.swarmd.swarmctl.stack;

import io.grpc.Status;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.swarmctl.command.FailureReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the file and line of each object that managers have rejected. */
record Rejections(Project project, StackSpecs wanted) {

  /** Maps phrases in a service's rejection to the attribute concerned. The first match wins. */
  private static final List<Map.Entry<String, String>> ATTRIBUTES = List.of(
      Map.entry("expanding env", "environment"), Map.entry("environment variable ", "environment"),
      Map.entry("of the command has", "command"), Map.entry("of the entrypoint has", "entrypoint"),
      Map.entry("expanding hostname", "hostname"),
      Map.entry("update config", "deploy.update_config"), Map.entry("update-", "deploy.update_config"),
      Map.entry("fixed address", "networks"), Map.entry(SharedNamespace.NETWORK.label(), "network_mode"),
      Map.entry("would corrupt", "volumes"), Map.entry(": label " + BackupLabels.SCHEDULE, "volumes"),
      Map.entry("label ", "deploy.labels"), Map.entry("constraint", "deploy.placement"), Map.entry("port '", "ports"),
      Map.entry("port published", "ports"), Map.entry("mount", "volumes"), Map.entry("secret references", "secrets"),
      Map.entry("config references", "configs"), Map.entry("HealthConfig", "healthcheck"), Map.entry(" image ", "image"));

  List<Problem> of(List<TestedObject> objects) {
    List<TestedObject> rejected = objects.stream().filter(object -> !object.getRefusal().isEmpty()).toList();
    return rejected.stream().filter(object -> rejected.stream().noneMatch(cause -> isCausedBy(object, cause)))
        .map(this::problem).toList();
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

  private Problem problem(TestedObject object) {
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
    return project.problem((path.isEmpty() ? object.getKind() + " " + object.getName() + " " : "") + "is rejected: "
        + FailureReason.of(Status.UNKNOWN.withDescription(object.getRefusal())), path.toArray(String[]::new));
  }
}
