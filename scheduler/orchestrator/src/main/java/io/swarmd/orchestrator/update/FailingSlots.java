package io.swarmd.orchestrator.update;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.store.StoreView;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Finds the slots in which the version of a resumed update has already failed (docs/reference/orchestration/services.md, 10.3).
 * If the update ignored them, each retry of a failed deploy would stop more of the old tasks. Pure.
 */
record FailingSlots(Service service, TaskDrift drift, StoreView view, Instant now) {

  private static final Set<TaskState> ENDED_BY_ITSELF = Set.of(TaskState.FAILED, TaskState.REJECTED, TaskState.COMPLETE);

  /** The current task of each such slot. */
  List<Task> tasks(Collection<List<Task>> slots) {
    boolean isUpdating = !service.hasUpdateStatus() || service.getUpdateStatus().getState() == UpdateState.UPDATING;
    if (!isUpdating || UpdateRule.of(service).failureAction() != FailureAction.PAUSE) {
      return List.of();
    }
    return slots.stream().filter(slot -> !drift.dirty(slot)).flatMap(List::stream)
        .filter(task -> TaskStates.wanted(task) && !task.getWaitsForOthers() && !isStable(task))
        .filter(task -> !Slots.lostItsNode(task, view) && followsFailure(task)).toList();
  }

  private boolean isStable(Task task) {
    Instant latestStart = now.minus(UpdateRule.of(service).watch());
    return task.getStatus().getState() == TaskState.RUNNING && TaskTime.of(task).filter(latestStart::isBefore).isEmpty();
  }

  private boolean followsFailure(Task task) {
    return Slots.tasks(Slot.of(task), view).stream().filter(other -> !other.getId().equals(task.getId()))
        .anyMatch(other -> ENDED_BY_ITSELF.contains(other.getStatus().getState()) && hasThisVersion(other));
  }

  /** A task that meets changed constraints is not dirty, but its failure is not due to that change. */
  private boolean hasThisVersion(Task task) {
    return !drift.dirty(task) && task.getSpec().getPlacement().equals(service.getSpec().getTask().getPlacement());
  }
}
