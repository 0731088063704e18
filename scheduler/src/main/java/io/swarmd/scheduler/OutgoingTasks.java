package io.swarmd.scheduler;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.ordered.Multimaps;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Running tasks whose replacements are being prepared. They do not count when tasks are spread, or each update would move
 * them to other nodes (docs/reference/orchestration/services.md, 10.5).
 */
final class OutgoingTasks {

  private final Map<String, String> byReplacement = new HashMap<>();
  private final Map<String, Set<String>> replacements = new HashMap<>();

  boolean contains(String taskId) {
    return replacements.containsKey(taskId);
  }

  /** Call this for a changed task. Returns the id of the task that it has begun or ceased to replace. */
  Optional<String> update(Task task, StoreView view) {
    if (task.getDesiredState() != TaskState.READY) {
      return remove(task.getId());
    }
    // The limit for each node must hold even if the old task stays.
    if (Standing.of(task) != Standing.WAITING || task.getSpec().getPlacement().getMaxReplicas() > 0
        || byReplacement.containsKey(task.getId())) {
      return Optional.empty();
    }
    Optional<String> outgoing = view.find(Index.TASK_BY_SLOT, Index.slotKey(Slot.of(task))).stream()
        .filter(other -> TaskStates.wanted(other) && other.getStatus().getState() == TaskState.RUNNING)
        .filter(other -> other.getSpec().getPlacement().getMaxReplicas() == 0).map(Task::getId).findFirst();
    outgoing.ifPresent(id -> {
      byReplacement.put(task.getId(), id);
      replacements.computeIfAbsent(id, _ -> new HashSet<>()).add(task.getId());
    });
    return outgoing;
  }

  /** Returns the id of the task that this one was to replace. */
  Optional<String> remove(String replacementId) {
    Optional<String> outgoing = Optional.ofNullable(byReplacement.remove(replacementId));
    outgoing.ifPresent(id -> Multimaps.remove(replacements, id, replacementId));
    return outgoing;
  }
}
