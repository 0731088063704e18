package io.swarmd.orchestrator.rebalance;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The move of a slot to another node: two tasks, both up to date. It is derived from the tasks alone, so that a
 * new leader continues the move.
 *
 * @param old the task to replace
 * @param newcomer the replacement
 */
record MovingSlot(Task old, Task newcomer) {

  /** How long a newcomer may wait for resources on its node. */
  private static final Duration REFUSED_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The move that a task's {@code move} field names.
   *
   * @param slot all tasks of the slot
   */
  static Optional<MovingSlot> recorded(Collection<Task> slot) {
    for (Task newcomer : slot) {
      if (newcomer.hasMove() && TaskStates.wanted(newcomer)) {
        List<Task> others = slot.stream().filter(task -> task != newcomer && TaskStates.wanted(task)).toList();
        if (others.size() == 1 && others.getFirst().getId().equals(newcomer.getMove().getOldTaskId())) {
          return Optional.of(new MovingSlot(others.getFirst(), newcomer));
        }
      }
    }
    return Optional.empty();
  }

  /** The move of a service with the rebalance label. Managers of all releases make these, so no field names it. */
  static Optional<MovingSlot> of(Collection<Task> slot, TaskDrift drift) {
    List<Task> wanted = slot.stream().filter(TaskStates::wanted).toList();
    if (wanted.size() != 2 || wanted.stream().anyMatch(drift::dirty)) {
      return Optional.empty();
    }
    Task newcomer = newest(wanted);
    Task old = wanted.getFirst() == newcomer ? wanted.getLast() : wanted.getFirst();
    boolean elsewhere = !newcomer.getNodeId().isEmpty() && !newcomer.getNodeId().equals(old.getNodeId());
    return cameUp(old) && elsewhere ? Optional.of(new MovingSlot(old, newcomer)) : Optional.empty();
  }

  /**
   * The task created last. That is the one not running yet, since only running tasks are moved; otherwise the one changed last.
   * Creation times are not compared, because leaders' clocks may differ.
   */
  static Task newest(List<Task> tasks) {
    return tasks.stream().max(Comparator.comparing((Task task) -> !cameUp(task)).thenComparing(Table.TASK::version)
        .thenComparing(Task::getId)).orElseThrow();
  }

  private static boolean cameUp(Task task) {
    return TaskStates.observed(task) >= TaskState.RUNNING_VALUE;
  }

  /** Whether the newcomer's status says why it cannot be placed on its node or cannot get its resources. */
  boolean refused() {
    return !newcomer.getStatus().getErr().isEmpty();
  }

  boolean isRecorded() {
    return newcomer.getMove().getOldTaskId().equals(old.getId());
  }

  boolean hasFailed() {
    return TaskStates.terminal(newcomer) || newcomer.getMove().getStep() == Step.FAILED;
  }

  /** When to give up a newcomer that was refused. */
  Instant givesUpAt() {
    return TaskTime.made(newcomer).plus(REFUSED_TIMEOUT);
  }

  /** Whether to give up a refused newcomer. Also true if it was created in the future by this leader's clock. */
  boolean shouldGiveUp(Instant now) {
    return now.isBefore(TaskTime.made(newcomer)) || !now.isBefore(givesUpAt());
  }
}
