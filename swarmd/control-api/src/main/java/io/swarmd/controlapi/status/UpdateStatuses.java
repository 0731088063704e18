package io.swarmd.controlapi.status;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.history.LastGoodVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusClock;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** What a service's last update adds to its status. Pure. */
final class UpdateStatuses {

  /** Trouble that begins later is not blamed on an update. */
  private static final Duration AFTERMATH = Duration.ofMinutes(10);

  /** The first tasks of an update may be stored before its start is. */
  private static final Duration START_TOLERANCE = Duration.ofSeconds(1);

  private UpdateStatuses() {}

  /** Empty unless an update or a rollback is unfinished. */
  static Optional<ObjectStatus.Builder> of(Service service, ServiceStatuses.Input input) {
    UpdateStatus update = service.getUpdateStatus();
    Optional<ObjectStatus.Builder> status = switch (UpdateOutcome.of(service)) {
      case IN_PROGRESS -> Optional.of(StateName.UPDATING.with(Level.PROGRESS, update.getMessage()));
      case ROLLING_BACK -> Optional.of(StateName.ROLLING_BACK.with(Level.PROGRESS, update.getMessage()));
      case AWAITING_PROMOTION -> Optional.of(StateName.AWAITING_PROMOTION.with(Level.WARNING, update.getMessage())
          .setAction("promote").setNextStep(NextStep.PROMOTE.text(name(service))));
      case FAILED -> Optional.of(paused(input));
      case ROLLBACK_FAILED -> Optional.of(suggestLastGood(input, StateName.ROLLBACK_PAUSED.with(Level.WARNING, failure(update))
          .setAction("edit").setNextStep(NextStep.DEPLOY_FIX.text())));
      case NONE, COMPLETED, ROLLED_BACK_AFTER_FAILURE, ROLLED_BACK_ON_REQUEST -> Optional.empty();
    };
    return status.map(found -> found.setSince(update.hasStartedAt() ? update.getStartedAt() : service.getMeta().getUpdatedAt()));
  }

  private static ObjectStatus.Builder paused(ServiceStatuses.Input input) {
    Service service = input.service();
    ObjectStatus.Builder status = StateName.UPDATE_PAUSED.with(Level.WARNING, failure(service.getUpdateStatus()));
    return service.hasPreviousSpec() ? suggestRollback(input, status) : status.setNextStep(NextStep.DEPLOY_FIX.text());
  }

  private static String failure(UpdateStatus update) {
    UpdateReason reason = UpdateReason.of(update);
    return reason.isFailure() ? reason.failure() : update.getMessage();
  }

  /** Empty unless the last change was a recent rollback. */
  static String rollbackNote(Service service, StatusClock clock) {
    UpdateStatus update = service.getUpdateStatus();
    if (!UpdateOutcome.of(service).isRollback() || clock.hasReached(WireTime.instant(update.getCompletedAt()).plus(AFTERMATH))) {
      return "";
    }
    return switch (UpdateOutcome.of(service)) {
      case ROLLED_BACK_AFTER_FAILURE -> "Rolled back automatically: " + failure(service.getUpdateStatus());
      case ROLLED_BACK_ON_REQUEST -> "Rolled back manually";
      default -> "";
    };
  }

  /** Whether trouble since this time began with an update of the tasks, which a rollback would undo. */
  static boolean isToBlame(Service service, Instant since) {
    UpdateStatus update = service.getUpdateStatus();
    return isRecent(service, since) && since.plus(START_TOLERANCE).isAfter(WireTime.instant(update.getStartedAt()))
        && service.hasPreviousSpec() && !differsOnlyByRestarts(service.getPreviousSpec(), service.getSpec());
  }

  /** As {@link #isToBlame}, for an update after which the service has only been restarted. */
  static boolean isToBlameDespiteRestarts(ServiceStatuses.Input input, Instant since) {
    Service service = input.service();
    if (!isRecent(service, since) || !differsOnlyByRestarts(service.getPreviousSpec(), service.getSpec())) {
      return false;
    }
    return UnreadableRecordException.skipping(() -> ServiceHistory.beforeLastChange(service, input.history())).filter(version -> {
      UpdateStatus update = version.getUpdate();
      Instant firstFailure = UpdateOutcome.of(update).isStuck() ? WireTime.instant(update.getStartedAt()) : since;
      return firstFailure.isBefore(WireTime.instant(version.getSince()).plus(AFTERMATH));
    }).isPresent();
  }

  private static boolean isRecent(Service service, Instant since) {
    return switch (UpdateOutcome.of(service)) {
      case IN_PROGRESS, AWAITING_PROMOTION, FAILED -> true;
      case COMPLETED -> since.isBefore(WireTime.instant(service.getUpdateStatus().getCompletedAt()).plus(AFTERMATH));
      default -> false;
    };
  }

  private static boolean differsOnlyByRestarts(ServiceSpec one, ServiceSpec other) {
    return one.getTask().toBuilder().setForceUpdate(other.getTask().getForceUpdate()).build().equals(other.getTask());
  }

  static ObjectStatus.Builder suggestRollback(ServiceStatuses.Input input, ObjectStatus.Builder status) {
    return suggestLastGood(input,
        status.setAction("rollback").setNextStep(NextStep.ROLL_BACK.text(name(input.service()))));
  }

  /** Replaces the advice if a plain rollback would not restore the last good version. */
  static ObjectStatus.Builder suggestLastGood(ServiceStatuses.Input input, ObjectStatus.Builder status) {
    LastGoodVersion.unlessPrevious(input.service(), input.history()).ifPresent(version -> status
        .setAction("rollback").setRollbackTo(version)
        .setNextStep(NextStep.ROLL_BACK_TO.text(version, name(input.service()))));
    return status;
  }

  private static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }
}
