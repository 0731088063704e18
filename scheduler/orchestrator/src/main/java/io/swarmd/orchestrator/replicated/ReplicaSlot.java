package io.swarmd.orchestrator.replicated;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.task.TaskStates;
import java.util.List;
import java.util.Optional;

/**
 * A slot that counts as a replica.
 *
 * @param updatable the tasks that decide its state; never empty
 * @param all all tasks of the slot, including its history
 */
public record ReplicaSlot(long number, List<Task> updatable, List<Task> all) {

  boolean running() {
    return updatable.stream().anyMatch(task -> TaskStates.observed(task) == TaskState.RUNNING_VALUE);
  }

  /** The node of the slot's task; empty when it has no node yet, or the slot has several tasks. */
  Optional<String> node() {
    return updatable.size() == 1
        ? Optional.of(updatable.getFirst().getNodeId()).filter(id -> !id.isEmpty()) : Optional.empty();
  }
}
