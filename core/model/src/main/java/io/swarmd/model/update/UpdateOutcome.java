package io.swarmd.model.update;

import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus;
import io.swarmd.model.reason.UpdateReason;

/** What the stored status of an update means. Managers and all clients use this rule. */
public enum UpdateOutcome {

  /** No task had to be replaced, or the update has not started yet. */
  NONE,
  IN_PROGRESS,
  AWAITING_PROMOTION,
  COMPLETED,
  /** It is paused after a failure. */
  FAILED,
  ROLLING_BACK,
  ROLLED_BACK_AFTER_FAILURE,
  ROLLED_BACK_ON_REQUEST,
  ROLLBACK_FAILED;

  public static UpdateOutcome of(Service service) {
    UpdateOutcome outcome = of(service.getUpdateStatus());
    // Docker's clients know no state for a trial that waits, so it is stored as paused.
    boolean isOnTrial = service.getRollout().hasTrial() && service.getRollout().getTrial().getFailure().isEmpty();
    return outcome == FAILED && isOnTrial ? AWAITING_PROMOTION : outcome;
  }

  /** For a former version, whose trial counts as failed if it was never promoted. */
  public static UpdateOutcome of(UpdateStatus status) {
    return switch (status.getState()) {
      case UNKNOWN, UNRECOGNIZED -> NONE;
      case UPDATING -> IN_PROGRESS;
      case COMPLETED -> COMPLETED;
      case PAUSED -> FAILED;
      case ROLLBACK_STARTED -> ROLLING_BACK;
      case ROLLBACK_COMPLETED -> UpdateReason.of(status).isFailure() ? ROLLED_BACK_AFTER_FAILURE : ROLLED_BACK_ON_REQUEST;
      case ROLLBACK_PAUSED -> ROLLBACK_FAILED;
    };
  }

  /** Whether all tasks got the service's current spec, and passed their monitor period. */
  public boolean isComplete() {
    return this == COMPLETED || this == ROLLED_BACK_AFTER_FAILURE || this == ROLLED_BACK_ON_REQUEST;
  }

  /** Whether it has stopped halfway, and stays so until somebody changes the service. */
  public boolean isStuck() {
    return this == FAILED || this == ROLLBACK_FAILED;
  }

  public boolean isRollback() {
    return this == ROLLING_BACK || this == ROLLBACK_FAILED || this == ROLLED_BACK_AFTER_FAILURE || this == ROLLED_BACK_ON_REQUEST;
  }
}
