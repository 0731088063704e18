package io.swarmd.model.reason;

import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.StatusReason;

/**
 * Why an update failed or is rolled back (docs/reference/wire.md, 4).
 *
 * @param taskId the task that failed it; empty for other causes
 * @param failure completes "update paused due to"; empty if nothing failed
 */
public record UpdateReason(ReasonCode code, String taskId, String failure) {

  public static final UpdateReason NONE = new UpdateReason(ReasonCode.OTHER, "", "");
  public static final UpdateReason ROLLBACK_REQUESTED = new UpdateReason(ReasonCode.ROLLBACK_REQUESTED, "", "");

  /** A failure without a more specific code. */
  public static UpdateReason failed(String failure) {
    return new UpdateReason(ReasonCode.UPDATE_FAILED, "", failure);
  }

  public static UpdateReason of(UpdateStatus status) {
    StatusReason fields = status.getReason();
    if (!status.hasReason() || fields.getTextHash() != TextHash.of(status.getMessage())) {
      return LegacyStatuses.reason(status);
    }
    return new UpdateReason(ReasonCode.named(fields.getCode()), fields.getTaskId(), fields.getFailure());
  }

  /** Of a failed trial, which keeps only the text when a change of the service clears the status. */
  public static UpdateReason ofTrial(Service service) {
    String failure = service.getRollout().getTrial().getFailure();
    UpdateReason stored = of(service.getUpdateStatus());
    return stored.failure.equals(failure) ? stored : LegacyStatuses.failure(failure);
  }

  public boolean isFailure() {
    return !failure.isEmpty();
  }

  /**
   * Sets the message and its fields.
   *
   * @param what the message without the failure, such as "update paused"
   */
  public UpdateStatus.Builder writeTo(UpdateStatus.Builder status, String what) {
    status.setMessage(isFailure() ? what + ReasonCode.UPDATE_FAILED + failure : what);
    if (equals(NONE)) {
      return status.clearReason();
    }
    return status.setReason(StatusReason.newBuilder().setTextHash(TextHash.of(status.getMessage())).setCode(code.name())
        .setTaskId(taskId).setFailure(failure));
  }
}
