package io.swarmd.agent.docker.plugin;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The containers of running tasks, as reported by the Engine. */
final class TaskContainers {

  private record RunningContainer(String taskId, String sandboxKey) {}

  private final Map<String, RunningContainer> byId = new ConcurrentHashMap<>();

  void register(String containerId, String sandboxKey, String taskId) {
    byId.put(containerId, new RunningContainer(taskId, sandboxKey));
  }

  void forget(String taskId) {
    byId.values().removeIf(known -> known.taskId().equals(taskId));
  }

  Optional<String> task(String containerId) {
    return Optional.ofNullable(byId.get(containerId)).map(RunningContainer::taskId);
  }

  /** Whether a network namespace belongs to a task. */
  boolean hasNamespace(String sandboxKey) {
    return byId.values().stream().anyMatch(known -> known.sandboxKey().equals(sandboxKey));
  }
}
