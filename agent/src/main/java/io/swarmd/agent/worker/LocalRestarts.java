package io.swarmd.agent.worker;

import io.swarmd.api.Config;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.reason.RunningMessage.Phase;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.restart.RestartHistory;
import io.swarmd.model.restart.RestartRecord;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** The rules for restarts without managers (docs/reference/dispatch/restarts-without-managers.md). Pure functions. */
final class LocalRestarts {

  /** Limits the load of a task that exits at once. */
  private static final Duration MIN_DELAY = Duration.ofSeconds(1);

  private LocalRestarts() {}

  /** Whether a second run is harmless, even if the managers have replaced the task meanwhile. */
  static boolean applyTo(Task task) {
    return !task.hasJobIteration() && !OneOff.is(task) && task.getVolumesCount() == 0
        && NodeLoss.of(task) != NodeLoss.AT_MOST_ONE;
  }

  static Duration delay(Task task) {
    return Collections.max(List.of(RestartRule.of(task.getSpec()).delay(), MIN_DELAY));
  }

  /** The restarts of the task's slot by managers and by earlier agents. The times of the latter are not known. */
  static RestartHistory history(Task task) {
    RestartHistory ofSlot = RestartRecord.read(task).orElse(RestartHistory.NONE);
    return new RestartHistory(
        ofSlot.total() + RunningMessage.of(task.getStatus()).restarts(), ofSlot.times(), task.getSpecVersion());
  }

  /** Whether the restart policy covers an exit with this final status. */
  static boolean policyAllows(Task task, TaskStatus end, RestartHistory history, Instant now) {
    return history.allowsRestartOf(
        task.toBuilder().setStatus(end.toBuilder().clearAppliedAt().setTimestamp(WireTime.timestamp(now))).build());
  }

  static boolean isIn(Phase phase, TaskStatus status) {
    return status.getState() == TaskState.RUNNING && RunningMessage.of(status).phase() == phase;
  }

  static TaskStatus in(Phase phase, TaskStatus status) {
    return RunningMessage.of(status).in(phase).writeTo(status.toBuilder()).build();
  }

  /** @param error has no text after a success */
  static TaskStatus exited(TaskStatus running, TaskReason error) {
    return error.writeTo(in(Phase.EXITED, running).toBuilder()).build();
  }

  /** The final status of a task that has exited. */
  static TaskStatus finalStatus(TaskStatus exited) {
    TaskStatus complete = StatusRules.moved(exited, TaskState.COMPLETE, TaskRunner.Operation.AWAIT_END.message());
    return exited.getErr().isEmpty() ? TaskReason.of(exited).writeTo(complete.toBuilder()).build()
        : StatusRules.ended(in(Phase.SERVING, exited), TaskReason.of(exited));
  }

  static String cause(TaskStatus exited) {
    return exited.getErr().isEmpty() ? "exit code 0" : exited.getErr();
  }

  static TaskStatus restarting(TaskStatus exited) {
    TaskReason cause = new TaskReason(TaskReason.of(exited).code(), cause(exited));
    return RunningMessage.of(exited).restarting(cause).writeTo(exited.toBuilder()).clearErr().clearReason().build();
  }

  /** Templates that read secrets stay off the disk with them. */
  static boolean maySave(Config config) {
    return config.getSpec().getTemplating().getName().isEmpty() || !config.getSpec().getData().toStringUtf8().contains("secret");
  }
}
