package io.swarmd.model.restart;

import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskStates;

/** Decides whether exit code 0 means that a task has done its work (docs/reference/orchestration/groups.md). Pure. */
public final class Completion {

  /** Only the node can tell such an exit from that of a server at a reboot. */
  public static final TaskReason CONFIRMED = new TaskReason(ReasonCode.FINISHED, "");

  private Completion() {}

  /** Whether the task has succeeded, and is not restarted. */
  public static boolean isFinal(Task task) {
    return TaskStates.completed(task)
        && (RestartRule.of(task.getSpec()).condition() != RestartCondition.ANY || isConfirmed(task));
  }

  public static boolean isConfirmed(Task task) {
    return isConfirmed(task.getStatus());
  }

  public static boolean isConfirmed(TaskStatus status) {
    return status.getState() == TaskState.COMPLETE && TaskReason.of(status).is(ReasonCode.FINISHED);
  }
}
