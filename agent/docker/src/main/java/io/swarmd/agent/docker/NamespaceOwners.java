package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.request.TaskLabels;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.Annotations;
import io.swarmd.api.Task;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.startorder.StartOrder;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The running containers whose namespaces a task shares, at one moment (docs/reference/orchestration/groups.md). Calls block.
 *
 * @param containers empty for most tasks
 */
record NamespaceOwners(Map<SharedNamespace, Container> containers) {

  /** @throws TemporaryFailure while an owner is not ready on this node */
  static NamespaceOwners of(Task task, Engine engine) {
    Map<SharedNamespace, Container> containers = new EnumMap<>(SharedNamespace.class);
    for (SharedNamespace namespace : SharedNamespace.values()) {
      namespace.owner(task.getServiceAnnotations()).ifPresent(owner -> containers.put(namespace, find(owner, task, engine)));
    }
    return new NamespaceOwners(containers);
  }

  private static Container find(String owner, Task task, Engine engine) {
    Annotations service = task.getServiceAnnotations();
    // Managers apply the start order only to deploys. A tunnel must also be up after a crash or a reboot.
    boolean needsHealth = StartOrder.of(service).stream()
        .anyMatch(other -> other.name(service).equals(owner) && other.condition() == StartOrder.Condition.SERVICE_HEALTHY);
    Map<String, String> labels = Map.of(TaskLabels.NODE_ID, task.getNodeId(), TaskLabels.SERVICE_NAME, owner);
    return engine.read(client -> client.listContainersCmd().withLabelFilter(labels).exec()).stream()
        .flatMap(listed -> Container.find(engine, listed.getId()).stream()).filter(NamespaceOwners::isRunning)
        .max(Comparator.comparing(container -> container.startedAt().orElse(Instant.EPOCH)))
        .filter(container -> !needsHealth || !(container.isBeingChecked() || container.isUnhealthy()))
        .orElseThrow(() -> TemporaryFailure.waitsFor(
            owner + ", whose namespace it shares, to " + (needsHealth ? "be healthy" : "run") + " on this node"));
  }

  private static boolean isRunning(Container container) {
    return !container.isNew() && !container.hasEnded();
  }

  /** A container that starts again keeps its id, but gets new namespaces. */
  private static String runOf(Container container) {
    return container.id() + "@" + container.inspected().getState().getStartedAt();
  }

  /** Call this last, so that no other setting gives the container a network. */
  void addTo(ObjectNode request) {
    if (containers.isEmpty()) {
      return;
    }
    ObjectNode host = request.withObject("/HostConfig");
    containers.forEach((namespace, owner) -> host.put(switch (namespace) {
      case NETWORK -> "NetworkMode";
      case IPC -> "IpcMode";
      case PID -> "PidMode";
    }, "container:" + owner.id()));
    if (containers.containsKey(SharedNamespace.NETWORK)) {
      // These come from the owner, and Engines reject them.
      request.remove(List.of("Hostname", "Domainname", "ExposedPorts", "NetworkingConfig"));
      host.remove(List.of("Dns", "DnsOptions", "DnsSearch", "ExtraHosts", "PortBindings"));
    }
    request.withObject("/Labels").put(SharedNamespace.JOINED_LABEL,
        containers.values().stream().map(NamespaceOwners::runOf).distinct().collect(Collectors.joining(",")));
  }

  /** The ids of the tasks whose namespaces a container was created for. Empty if one has stopped since. */
  static Optional<List<String>> tasksJoinedBy(Container dependent, Engine engine) {
    List<String> runs = List.of(dependent.label(SharedNamespace.JOINED_LABEL).split(",", -1));
    List<String> tasks = runs.stream().filter(run -> run.contains("@"))
        .flatMap(run -> Container.find(engine, run.substring(0, run.indexOf('@')))
            .filter(owner -> isRunning(owner) && runOf(owner).equals(run)).stream())
        .map(owner -> owner.label(TaskLabels.TASK_ID)).toList();
    return Optional.of(tasks).filter(running -> running.size() == runs.size());
  }
}
