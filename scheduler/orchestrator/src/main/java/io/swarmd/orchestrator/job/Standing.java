package io.swarmd.orchestrator.job;

import io.swarmd.api.Task;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.util.Collection;
import java.util.function.Predicate;

/** The progress of a slot in the current iteration of its job. */
enum Standing {
  /** The slot may get a task. */
  FREE,
  /** A task is running, or has failed and waits for its replacement. */
  LIVE,
  /** A task completed. The first completed task completes the slot. */
  DONE,
  /** The last task failed and may not be replaced: the slot never completes (orchestration sheet, 7.1). */
  SPENT;

  /**
   * @param tasks all tasks of the slot, including those of other iterations
   * @param mayRestart whether the restart policy allows a replacement of the task
   */
  static Standing of(Collection<Task> tasks, Iteration iteration, Predicate<Task> mayRestart) {
    if (tasks.stream().anyMatch(iteration::completed)) {
      return DONE;
    }
    if (tasks.stream().anyMatch(iteration::live)) {
      return LIVE;
    }
    return tasks.stream().filter(iteration::counts).max(TaskTime.FIRST_MADE_FIRST)
        .filter(newest -> !TaskStates.leaving(newest) && !mayRestart.test(newest)).isPresent() ? SPENT : FREE;
  }
}
