package io.swarmd.orchestrator.update;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import java.time.Instant;
import java.util.Optional;

/** A change of the service's update status (orchestration sheet, 10.4 and section 11). */
sealed interface StatusChange {

  /** The update found outdated slots. This is written only if the service has no update status yet. */
  record Begin(Instant at) implements StatusChange {}

  /** All slots are updated and the monitor time is over. */
  record Complete(Instant at) implements StatusChange {}

  /** Too many tasks failed; this was the last. The update is paused until the service is updated again. */
  record Pause(Task failed) implements StatusChange {}

  /** Too many tasks failed; this was the last. The service is rolled back to its previous spec. */
  record RollBack(Task failed) implements StatusChange {}

  /** Returns the changed service, or empty if the change does not apply to its current status. */
  default Optional<Service> applyTo(Service service) {
    if (service.getRollout().hasTrial()) {
      // The loop that leads the trial writes the status.
      return Optional.empty();
    }
    UpdateState state = service.hasUpdateStatus() ? service.getUpdateStatus().getState() : UpdateState.UNKNOWN;
    return switch (this) {
      case Begin begin -> service.hasUpdateStatus() ? Optional.empty()
          : Optional.of(with(service, UpdateStatus.newBuilder().setState(UpdateState.UPDATING)
              .setStartedAt(WireTime.timestamp(begin.at())).setMessage("update in progress")));
      case Complete complete -> switch (state) {
        case UPDATING -> Optional.of(completed(service, UpdateState.COMPLETED, "update completed", complete.at()));
        case ROLLBACK_STARTED -> Optional.of(
            completed(service, UpdateState.ROLLBACK_COMPLETED, afterRollback(service), complete.at()));
        default -> Optional.empty();
      };
      case Pause pause -> switch (state) {
        case UPDATING -> Optional.of(failed(service, UpdateState.PAUSED, "update paused", pause.failed()));
        case ROLLBACK_STARTED ->
            Optional.of(failed(service, UpdateState.ROLLBACK_PAUSED, "update paused", pause.failed()));
        default -> Optional.empty();
      };
      case RollBack back -> switch (state) {
        // With nothing to go back to, the update pauses. Else clients would wait for it for ever.
        case UPDATING -> Optional.of(service.hasPreviousSpec() ? rolledBack(service, back.failed())
            : failed(service, UpdateState.PAUSED, "update paused", back.failed()));
        // A rollback is never rolled back itself.
        case ROLLBACK_STARTED ->
            Optional.of(failed(service, UpdateState.ROLLBACK_PAUSED, "rollback paused", back.failed()));
        default -> Optional.empty();
      };
    };
  }

  private static Service rolledBack(Service service, Task failed) {
    return failed(SpecChange.autoRolledBack(service).build(), UpdateState.ROLLBACK_STARTED, "update rolled back", failed);
  }

  private static Service completed(Service service, UpdateState state, String message, Instant at) {
    UpdateStatus status = service.getUpdateStatus();
    return with(service, UpdateReason.of(status).writeTo(status.toBuilder(), message)
        .setState(state).setCompletedAt(WireTime.timestamp(at)));
  }

  private static Service failed(Service service, UpdateState state, String what, Task task) {
    return with(service, TaskEnd.reason(task).writeTo(service.getUpdateStatus().toBuilder(), what).setState(state));
  }

  /** The reason for an automatic rollback stays in the message. */
  private static String afterRollback(Service service) {
    boolean isAutomatic = UpdateReason.of(service.getUpdateStatus()).isFailure();
    return isAutomatic ? "rollback completed; update rolled back" : "rollback completed";
  }

  private static Service with(Service service, UpdateStatus.Builder status) {
    return service.toBuilder().setUpdateStatus(status).build();
  }
}
