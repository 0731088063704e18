package io.swarmd.model.status;

import io.swarmd.api.Service;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.time.WireTime;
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
  static Optional<ObjectStatus.Builder> of(Service service) {
    UpdateStatus update = service.getUpdateStatus();
    Optional<ObjectStatus.Builder> status = switch (update.getState()) {
      case UPDATING -> Optional.of(StateName.UPDATING.with(Level.PROGRESS, update.getMessage()));
      case ROLLBACK_STARTED -> Optional.of(StateName.ROLLING_BACK.with(Level.PROGRESS, update.getMessage()));
      case PAUSED -> Optional.of(paused(service));
      case ROLLBACK_PAUSED -> Optional.of(StateName.ROLLBACK_PAUSED.with(Level.WARNING, failure(update)).setAction("edit")
          .setNextStep("deploy a version that works"));
      case UNKNOWN, COMPLETED, ROLLBACK_COMPLETED, UNRECOGNIZED -> Optional.empty();
    };
    return status.map(found -> found.setSince(update.hasStartedAt() ? update.getStartedAt() : service.getMeta().getUpdatedAt()));
  }

  private static ObjectStatus.Builder paused(Service service) {
    if (service.getRollout().hasTrial() && service.getRollout().getTrial().getFailure().isEmpty()) {
      return StateName.AWAITING_PROMOTION.with(Level.WARNING, service.getUpdateStatus().getMessage()).setAction("promote")
          .setNextStep("test the new version, then: swarmctl service promote " + service.getSpec().getAnnotations().getName());
    }
    ObjectStatus.Builder status = StateName.UPDATE_PAUSED.with(Level.WARNING, failure(service.getUpdateStatus()));
    return service.hasPreviousSpec() ? suggestRollback(service, status) : status.setNextStep("deploy a version that works");
  }

  private static String failure(UpdateStatus update) {
    UpdateReason reason = UpdateReason.of(update);
    return reason.isFailure() ? reason.failure() : update.getMessage();
  }

  /** Empty unless the last change was a rollback. */
  static String rollbackNote(Service service) {
    UpdateStatus update = service.getUpdateStatus();
    if (update.getState() != UpdateStatus.UpdateState.ROLLBACK_COMPLETED) {
      return "";
    }
    return UpdateReason.of(update).isFailure() ? "Rolled back automatically: " + failure(update)
        : "Rolled back manually";
  }

  /** Whether trouble since this time began with an update of the tasks, which a rollback would undo. */
  static boolean isToBlame(Service service, Instant since) {
    UpdateStatus update = service.getUpdateStatus();
    boolean isRecent = switch (update.getState()) {
      case UPDATING, PAUSED -> true;
      case COMPLETED -> since.isBefore(WireTime.instant(update.getCompletedAt()).plus(AFTERMATH));
      default -> false;
    };
    TaskSpec task = service.getSpec().getTask();
    return isRecent && since.plus(START_TOLERANCE).isAfter(WireTime.instant(update.getStartedAt())) && service.hasPreviousSpec()
        && !service.getPreviousSpec().getTask().toBuilder().setForceUpdate(task.getForceUpdate()).build().equals(task);
  }

  static ObjectStatus.Builder suggestRollback(Service service, ObjectStatus.Builder status) {
    return status.setAction("rollback")
        .setNextStep("undo the last update: swarmctl service rollback " + service.getSpec().getAnnotations().getName());
  }
}
