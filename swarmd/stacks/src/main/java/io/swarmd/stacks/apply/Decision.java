package io.swarmd.stacks.apply;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.stacks.revision.StackView;
import java.util.List;
import java.util.Optional;

/** The next transaction of a revision. A {@link Phase} decides it, and the {@link DecisionWriter} carries it out. */
sealed interface Decision {

  /** Records what the deploy waits for. */
  record Wait(String service, String message, boolean isOverdue) implements Decision {}

  record AddWarnings(List<String> warnings) implements Decision {}

  /** Creates, updates or removes these services. */
  record WriteSteps(List<DeployStep> steps) implements Decision {}

  /**
   * Gives these services the traffic.
   *
   * @param verified the state in which they were ready
   */
  record CompleteSteps(List<DeployStep> steps, StackView verified) implements Decision {}

  /** Another client has edited a version that has no traffic yet. The deploy continues with that edit. */
  record AdoptEdit(String service, String taskDigest) implements Decision {}

  /** Another client has replaced the service's tasks. The deploy leaves it alone from now on. */
  record MarkOverridden(String service) implements Decision {}

  /** All steps are done, and the new versions are watched. */
  record BeginWatch() implements Decision {}

  /** All steps are done, and there is nothing to watch. */
  record SucceedWithoutWatch() implements Decision {}

  /** Stops old tasks that still have the connections of other services. */
  record RemoveOldTasks(String service) implements Decision {}

  record Succeed() implements Decision {}

  /** Ends a watch that could not check the new versions. */
  record EndUnverified(String obstacle) implements Decision {}

  /** Ends the deploy because another client has changed or removed a service. */
  record Supersede(String service, String message) implements Decision {}

  /** Begins to undo the revision. */
  record Fail(DeployFailure failure) implements Decision {}

  /** Makes a service that has its old version its own rollback target. */
  record PinRollback(String service) implements Decision {}

  /** Removes a service that the failed revision has created. */
  record RemoveService(String service) implements Decision {}

  /** Returns a service to its spec in the base revision, or creates it again. */
  record Revert(ServiceSpec earlier) implements Decision {}

  /** Ends a failed revision once all is undone that can be. */
  record EndFailed(boolean isRestored, boolean oldVersionFails, boolean mayHaveConverted,
      List<String> notes) implements Decision {}

  /** Empty if the revision says so already. */
  static Optional<Decision> waitFor(StackRevision revision, String service, String message) {
    return waitFor(revision, new Wait(service, message, false));
  }

  static Optional<Decision> waitFor(StackRevision revision, Wait wait) {
    boolean isKnown = wait.equals(new Wait(revision.getWaitsFor(), revision.getWaitMessage(), revision.getIsOverdue()));
    return isKnown ? Optional.empty() : Optional.of(wait);
  }
}
