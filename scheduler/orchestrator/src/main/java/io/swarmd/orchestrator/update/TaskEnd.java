package io.swarmd.orchestrator.update;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.enforcer.Rejection;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.store.StoreView;

/** Decides whether a task of an update failed because of the new version (docs/reference/orchestration/services.md, 10.3). */
public final class TaskEnd {

  private static final int MAX_REASON_LENGTH = 1_000;

  private TaskEnd() {}

  /** Whether the task has just ended, and that counts against its version. */
  public static boolean hasFailed(Task task, StoreView view) {
    return TaskStates.terminal(task) && isFaultOfVersion(task) && !Completion.isFinal(task)
        && !Slots.lostItsNode(task, view);
  }

  /**
   * Whether the task ended because of what it runs. Tasks also end when their node is lost or managers stop them, which is no
   * failure of the new version.
   */
  static boolean isFaultOfVersion(Task task) {
    return TaskStates.wanted(task) && !lostWithNode(task.getStatus()) && !Rejection.wasRejected(task)
        && !TaskReason.of(task).is(ReasonCode.PREPARATION_INTERRUPTED) && !RestartRule.retriesAfterRuntimeFailure(task);
  }

  /** Nodes report SHUTDOWN for a task that should run only when they leave the swarm. */
  private static boolean lostWithNode(TaskStatus status) {
    return status.getState() == TaskState.ORPHANED || status.getState() == TaskState.SHUTDOWN || status.getNodeWasAway();
  }

  public static UpdateReason reason(Task failed) {
    return new UpdateReason(ReasonCode.TASK_FAILED, failed.getId(), describe(failed));
  }

  /** The failure for an update status. The task's error is copied, as the task is deleted at some time while the status stays. */
  public static String describe(Task failed) {
    String error = TaskReason.of(failed).shortText();
    if (error.isEmpty()) {
      error = "it ended with state " + failed.getStatus().getState();
    }
    return ReasonCode.TASK_FAILED + "task " + failed.getId() + ": "
        + (error.length() <= MAX_REASON_LENGTH ? error : error.substring(0, MAX_REASON_LENGTH) + "...");
  }
}
