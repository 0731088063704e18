package io.swarmd.orchestrator.job;

import io.swarmd.api.Task;
import io.swarmd.model.task.TaskStates;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The changes that one slot of a job needs (orchestration sheet, 7.1 and 7.3).
 *
 * @param remove tasks of earlier iterations
 * @param shutDown tasks that are no longer needed: the slot is complete, or has another live task
 * @param restart the failed tasks of a slot that has no live task
 */
public record JobSlotPlan(List<Task> remove, List<Task> shutDown, List<Task> restart) {

  public boolean isEmpty() {
    return remove.isEmpty() && shutDown.isEmpty() && restart.isEmpty();
  }

  /**
   * @param tasks all tasks of the slot
   * @param lostItsNode whether the task's node may no longer hold it
   * @param waiting whether the task waits for its restart delay; such tasks are left alone
   */
  public static JobSlotPlan of(Collection<Task> tasks, Iteration iteration, Predicate<Task> lostItsNode,
      Predicate<Task> waiting) {
    List<Task> remove = tasks.stream().filter(iteration::outdated).toList();
    List<Task> live = tasks.stream().filter(iteration::live).toList();
    if (tasks.stream().anyMatch(iteration::completed)) {
      return new JobSlotPlan(remove, live, List.of());
    }
    List<Task> failed = live.stream()
        .filter(task -> (TaskStates.failed(task) || lostItsNode.test(task)) && !waiting.test(task)).toList();
    return failed.size() == live.size()
        ? new JobSlotPlan(remove, List.of(), failed) : new JobSlotPlan(remove, failed, List.of());
  }
}
