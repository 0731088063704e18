package io.swarmd.orchestrator.enforcer;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.data.Homes;
import java.time.Instant;

/**
 * Rejects a task on behalf of its agent. No other loop writes such an observed state. The desired state stays, so that the task
 * is replaced.
 */
public final class Rejection {

  private Rejection() {}

  /**
   * A task whose data has a home is asked to stop instead: its replacement must know when it has really exited.
   *
   * @param enforcer name of the rejecting enforcer
   */
  static Task of(Task task, String enforcer, String error, StoreView view, Instant now) {
    if (TaskStates.onAgent(task) && Homes.keepsData(task, view)) {
      return TaskStates.desire(task, TaskState.SHUTDOWN);
    }
    TaskReason reason = new TaskReason(ReasonCode.REJECTED_BY_MANAGER, error);
    return task.toBuilder().setStatus(reason.writeTo(task.getStatus().toBuilder()).setState(TaskState.REJECTED)
        .setTimestamp(WireTime.timestamp(now)).setMessage(ReasonCode.REJECTED_BY_MANAGER + enforcer).clearActivity()
        .clearAppliedBy().clearAppliedAt()).build();
  }

  /** Whether an enforcer, not its agent, terminated the task. */
  public static boolean wasRejected(Task task) {
    return task.getStatus().getState() == TaskState.REJECTED
        && TaskReason.of(task).is(ReasonCode.REJECTED_BY_MANAGER);
  }

  /** Whether the task has a node, should run, and has not ended. */
  static boolean isPossible(Task task) {
    return TaskStates.desired(task) >= TaskState.ASSIGNED_VALUE && TaskStates.desired(task) <= TaskState.COMPLETE_VALUE
        && TaskStates.observed(task) < TaskState.COMPLETE_VALUE;
  }
}
