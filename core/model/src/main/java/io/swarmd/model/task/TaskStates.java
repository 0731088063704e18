package io.swarmd.model.task;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.model.reason.RunningMessage;

/**
 * Predicates on the observed and the desired state of a task. States are compared by number, so that states of later versions are
 * ordered correctly (orchestration sheet, 2.1 to 2.4).
 */
public final class TaskStates {

  private TaskStates() {}

  /** The task has ended: observed above RUNNING. */
  public static boolean terminal(Task task) {
    return observed(task) > TaskState.RUNNING_VALUE;
  }

  /** The task has ended, or its node has stopped its processes and is only removing its network. */
  public static boolean stopped(Task task) {
    return terminal(task) || !wanted(task) && RunningMessage.of(task.getStatus()).phase() == RunningMessage.Phase.CLEANING_UP;
  }

  /** The task is on an agent and has not ended: observed from ASSIGNED to RUNNING. */
  public static boolean onAgent(Task task) {
    return observed(task) >= TaskState.ASSIGNED_VALUE && observed(task) <= TaskState.RUNNING_VALUE;
  }

  /** A manager rejected the task, and its node has not said yet that nothing of it runs there (dispatch sheet, 1.7). */
  public static boolean unconfirmed(Task task) {
    return observed(task) == TaskState.REJECTED_VALUE && task.getStatus().getAppliedBy().isEmpty();
  }

  /** The task was not given to an agent yet: observed below ASSIGNED. */
  public static boolean unassigned(Task task) {
    return observed(task) < TaskState.ASSIGNED_VALUE;
  }

  /** The task was started and may have written output: a task with a health check runs long before it is RUNNING. */
  public static boolean mayHaveOutput(Task task) {
    return observed(task) >= TaskState.STARTING_VALUE;
  }

  /** The final state to reach: COMPLETE for a job's task, otherwise RUNNING. */
  public static TaskState goal(Task task) {
    return task.hasJobIteration() ? TaskState.COMPLETE : TaskState.RUNNING;
  }

  /** The task should run, or have run to completion: its desired state is at most its goal, and it is not lost. */
  public static boolean wanted(Task task) {
    return desired(task) <= goal(task).getNumber() && !lost(task);
  }

  /** The task's node went down while it ran, and it is not decided yet whether it or a replacement keeps the slot. */
  public static boolean lost(Task task) {
    return task.getStatus().getLoss() != TaskLoss.NOT_LOST && desired(task) == TaskState.RUNNING_VALUE;
  }

  public static Task withLoss(Task task, TaskLoss loss) {
    return task.getStatus().getLoss() == loss ? task
        : task.toBuilder().setStatus(task.getStatus().toBuilder().setLoss(loss)).build();
  }

  /** The task ran to completion successfully. */
  public static boolean completed(Task task) {
    return observed(task) == TaskState.COMPLETE_VALUE;
  }

  /** The task ended without being stopped, and did not reach its goal. */
  public static boolean failed(Task task) {
    return wanted(task) && terminal(task) && observed(task) != goal(task).getNumber();
  }

  /** The task will be removed: desired REMOVE. */
  public static boolean leaving(Task task) {
    return desired(task) >= TaskState.REMOVE_VALUE;
  }

  /** The task will be removed and no agent runs it: it may be deleted at once (orchestration sheet, 12). */
  public static boolean removable(Task task) {
    return leaving(task) && (unassigned(task) || observed(task) >= TaskState.COMPLETE_VALUE);
  }

  /**
   * The task with this desired state. The desired state never goes down: if it is higher already, the task is returned unchanged.
   */
  public static Task desire(Task task, TaskState desired) {
    return desired(task) >= desired.getNumber() ? task : task.toBuilder().setDesiredState(desired).build();
  }

  public static int observed(Task task) {
    return task.getStatus().getStateValue();
  }

  public static int desired(Task task) {
    return task.getDesiredStateValue();
  }
}
