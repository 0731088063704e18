package io.swarmd.agent.worker;

import com.google.protobuf.Timestamp;
import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.exec.RuntimeFailure;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.RunningMessage.Phase;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;

/** Decides how the result of a step changes a task's status (dispatch sheet, 4.2 and 4.3). Pure functions. */
final class StatusRules {

  private StatusRules() {}

  /** The status after a failure, and whether to repeat the call. */
  record Failed(TaskStatus status, boolean retry) {}

  static TaskStatus moved(TaskStatus before, TaskState state, String message) {
    return before.toBuilder().setState(state).setMessage(message).clearActivity().clearErr().clearReason().build();
  }

  /**
   * A cancelled call is repeated without a message. A temporary failure is shown, and the call repeated. Any other failure ends
   * the task.
   */
  static Failed failed(TaskStatus before, Throwable failure) {
    if (FailureCause.chain(failure).anyMatch(StatusRules::isInterruption)) {
      return new Failed(before, true);
    }
    TaskReason error = reason(failure);
    if (FailureCause.chain(failure).anyMatch(TemporaryFailure.class::isInstance)) {
      return new Failed(error.writeTo(before.toBuilder()).build(), true);
    }
    return new Failed(ended(before, error), false);
  }

  /** The status of a task that cannot continue: rejected if it never began to start, else failed. */
  static TaskStatus ended(TaskStatus before, TaskReason error) {
    if (error.is(ReasonCode.OWNER_STOPPED)) {
      // It must not count as a crash, or against an update.
      return error.writeTo(before.toBuilder()).setState(TaskState.SHUTDOWN).build();
    }
    boolean begun = before.getState().getNumber() >= TaskState.STARTING.getNumber();
    return error.writeTo(before.toBuilder()).setState(begun ? TaskState.FAILED : TaskState.REJECTED).build();
  }

  /** The status after a controller was created: a new task becomes accepted, others keep their state. */
  static TaskStatus resolved(TaskStatus before) {
    if (LocalRestarts.isIn(Phase.STOPPING_WITH_NODE, before)) {
      // The daemon was killed before it stopped the task, which must get connections again.
      return LocalRestarts.in(Phase.SERVING, before);
    }
    if (LocalRestarts.isIn(Phase.STOPPING, before) || LocalRestarts.isIn(Phase.RESTARTING, before)) {
      // It may be running. If not, its controller says so at once.
      return LocalRestarts.in(Phase.SERVING, before).toBuilder().clearErr().clearReason().build();
    }
    return before.getState().getNumber() < TaskState.ACCEPTED.getNumber()
        ? moved(before, TaskState.ACCEPTED, "accepted")
        : before;
  }

  /** The status if no controller could be created. A task that has ended keeps its state. */
  static TaskStatus unresolved(TaskStatus before, Throwable failure) {
    TaskStatus explained =
        reason(failure).writeTo(before.toBuilder()).setMessage("resolving controller failed").clearActivity().build();
    return before.getState().getNumber() > TaskState.RUNNING.getNumber() ? explained : ended(explained, reason(failure));
  }

  /** Adds the status of the container or process to a task that has reached STARTING (4.3). */
  static TaskStatus withRuntime(TaskStatus status, TaskController controller, Optional<Throwable> failure) {
    if (status.getState().getNumber() < TaskState.STARTING.getNumber()) {
      return status;
    }
    TaskStatus.Builder result = status.toBuilder();
    Optional<ContainerStatus> ofFailure = failure.flatMap(StatusRules::exit).map(ExitFailure::status);
    ofFailure.or(controller::containerStatus).ifPresentOrElse(result::setContainer, () -> {
      if (!status.hasContainer()) {
        result.setContainer(ContainerStatus.getDefaultInstance());
      }
    });
    controller.portStatus().ifPresent(result::setPortStatus);
    return result.build();
  }

  /** Sets the time of a changed status. The time never goes backwards, even if the clock does. */
  static TaskStatus stamped(TaskStatus before, TaskStatus after, Instant now) {
    if (after.toBuilder().clearTimestamp().build().equals(before.toBuilder().clearTimestamp().build())) {
      return before;
    }
    Instant earlier = WireTime.instant(before.getTimestamp());
    Instant stamp = now.isBefore(earlier) ? earlier : now;
    return after.toBuilder()
        .setTimestamp(Timestamp.newBuilder().setSeconds(stamp.getEpochSecond()).setNanos(stamp.getNano()))
        .build();
  }

  /** The message of a failure, without the exceptions that futures wrap around it. */
  static String text(Throwable failure) {
    Throwable cause = FailureCause.of(failure);
    return cause.getMessage() == null || cause.getMessage().isEmpty() ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  private static TaskReason reason(Throwable failure) {
    ReasonCode code = switch (FailureCause.of(failure)) {
      case ExitFailure exit -> exit.code();
      case RuntimeFailure _ -> ReasonCode.RUNTIME_FAILED;
      case TemporaryFailure temporary -> temporary.code();
      default -> ReasonCode.OTHER;
    };
    TaskReason reason = new TaskReason(code, text(failure));
    return FailureCause.of(failure) instanceof TemporaryFailure temporary && !temporary.blockingNode().isEmpty()
        ? reason.blockedByNode(temporary.blockingNode()) : reason;
  }

  private static Optional<ExitFailure> exit(Throwable failure) {
    return FailureCause.chain(failure).filter(ExitFailure.class::isInstance).map(ExitFailure.class::cast).findFirst();
  }

  private static boolean isInterruption(Throwable failure) {
    return failure instanceof CancellationException || failure instanceof TimeoutException;
  }
}
