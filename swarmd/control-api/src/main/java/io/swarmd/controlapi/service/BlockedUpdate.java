package io.swarmd.controlapi.service;

import io.swarmd.api.Service;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.store.image.ImageLookup;
import java.time.Instant;
import java.util.Optional;

/**
 * Pauses or rolls back an update whose image is missing, before it stops a task (docs/reference/dispatch/images.md, 13.8). Pure.
 */
final class BlockedUpdate {

  private BlockedUpdate() {}

  /** Returns the service to store after the update; empty if the update may start. */
  static Optional<Service> of(Service before, Service updated, ImageLookup.Missing missing, Instant now) {
    UpdateRule rule = UpdateRule.of(updated);
    boolean toleratesFailures = rule.failureAction() == FailureAction.CONTINUE || rule.maxFailureRatio() > 0;
    if (toleratesFailures && !missing.isFinal()) {
      return Optional.empty();
    }
    String why = ReasonCode.IMAGE_MISSING + ": No such image: " + updated.getSpec().getTask().getContainer().getImage()
        + " (" + missing.reason() + ")";
    boolean isRollback = updated.getUpdateStatus().getState() == UpdateState.ROLLBACK_STARTED;
    if (!isRollback && rollsBack(before, updated, rule)) {
      return with(SpecChange.autoRolledBack(updated), UpdateState.ROLLBACK_STARTED, "update rolled back", why, now);
    }
    Service.Builder paused = updated.toBuilder();
    if (updated.getRollout().hasTrial()) {
      paused.getRolloutBuilder().getTrialBuilder().setFailure(why).clearPromote();
    }
    return with(paused, isRollback ? UpdateState.ROLLBACK_PAUSED : UpdateState.PAUSED, "update paused", why, now);
  }

  private static boolean rollsBack(Service before, Service updated, UpdateRule rule) {
    if (updated.getRollout().hasTrial()) {
      return RolloutPolicy.of(updated.getSpec()).filter(RolloutPolicy::pausesOnFailure).isEmpty();
    }
    // The image of a paused update may be missing, too.
    UpdateState state = before.getUpdateStatus().getState();
    return rule.failureAction() == FailureAction.ROLLBACK && updated.hasPreviousSpec()
        && state != UpdateState.PAUSED && state != UpdateState.ROLLBACK_PAUSED;
  }

  private static Optional<Service> with(Service.Builder service, UpdateState state, String what, String why, Instant now) {
    UpdateReason reason = new UpdateReason(ReasonCode.IMAGE_MISSING, "", why);
    return Optional.of(service.setUpdateStatus(
        reason.writeTo(UpdateStatus.newBuilder(), what).setState(state).setStartedAt(WireTime.timestamp(now))).build());
  }
}
