package io.swarmd.orchestrator.job;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.Version;
import io.swarmd.model.task.TaskStates;

/**
 * The current iteration of a job. Each update of the job starts a new one.
 *
 * @param number 0 if the job does not set one
 */
public record Iteration(Version number) {

  public static Iteration of(Service job) {
    return new Iteration(job.getJobStatus().getJobIteration());
  }

  /** Whether the task belongs to this iteration. */
  public boolean counts(Task task) {
    return task.getJobIteration().equals(number);
  }

  /** Whether the task belongs to this iteration, should run, and is not complete. Failed tasks are included. */
  boolean live(Task task) {
    return counts(task) && TaskStates.wanted(task) && !TaskStates.completed(task);
  }

  /**
   * Whether the task completed in this iteration. Tasks with the desired state REMOVE do not count: they were lost with their
   * node.
   */
  boolean completed(Task task) {
    return counts(task) && TaskStates.completed(task) && !TaskStates.leaving(task);
  }

  /** Whether the task belongs to another iteration and does not have the desired state REMOVE yet. */
  boolean outdated(Task task) {
    return !counts(task) && !TaskStates.leaving(task);
  }
}
