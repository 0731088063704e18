package io.swarmd.model.update;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.Rollout;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.schedule.Schedule;
import java.util.Optional;

/**
 * Starts and ends canary and blue-green rollouts (docs/reference/orchestration/rollouts.md, 23.3 and 23.5). Each method takes the
 * change that an ordinary service would get, and adds the rollout's part. Pure.
 */
public final class RolloutTransitions {

  private RolloutTransitions() {}

  /** The spec to store: the promote label is a one-time command, which must not promote later versions too. */
  public static ServiceSpec stored(ServiceSpec spec) {
    if (!spec.getAnnotations().containsLabels(RolloutPolicy.PROMOTE)) {
      return spec;
    }
    return spec.toBuilder().setAnnotations(spec.getAnnotations().toBuilder().removeLabels(RolloutPolicy.PROMOTE)).build();
  }

  /** Whether the service has rollouts. */
  static boolean concerns(Service service) {
    return SlotVersions.differ(service) || RolloutPolicy.of(service.getSpec()).isPresent();
  }

  /** @param changed the service with its new spec */
  static Service.Builder requested(Service before, Service.Builder changed, boolean promotes) {
    boolean tried = before.getRollout().hasTrial();
    if (before.getRollout().getOfDeploy() && !SpecChange.replacesTasks(before, changed.build())) {
      return withPrevious(changed, atPrevious(before)).setUpdateStatus(before.getUpdateStatus());
    }
    if (before.getRollout().getOfDeploy() && tried && editsSameVersion(before.getSpec(), changed.getSpec())) {
      return beginForDeploy(before, changed).setUpdateStatus(before.getUpdateStatus());
    }
    if (before.getRollout().getOfDeploy()) {
      changed.getRolloutBuilder().clearOfDeploy();
    }
    Optional<RolloutPolicy> policy = RolloutPolicy.of(changed.getSpec());
    if (policy.isEmpty() || Schedule.isJobOrScheduled(before.getSpec())) {
      return ended(tried ? withPrevious(changed, atPrevious(before)) : changed);
    }
    boolean replaces = SpecChange.replacesTasks(before, changed.build());
    if (!tried && !replaces) {
      if (before.hasPreviousSpec()) {
        withPrevious(changed, atPrevious(before));
      } else {
        changed.clearPreviousSpec().clearPreviousSpecVersion();
      }
      return policy.get().blueGreen() ? changed : ended(changed);
    }
    Service promoted = tried || hasFailed(before) ? atPrevious(before) : before;
    withPrevious(changed, promoted);
    if (!SpecChange.replacesTasks(promoted, changed.build())) {
      return ended(changed);
    }
    if (replaces || policy.get().blueGreen() != hasNextSet(before.getRollout())) {
      begin(changed, policy.get());
    } else {
      continueTrial(before, changed, policy.get());
    }
    return promotes ? promotionRequested(changed, policy.get()) : changed;
  }

  /** An edit such as a new variable must not put the version live that a deploy has not verified yet. */
  private static boolean editsSameVersion(ServiceSpec tried, ServiceSpec edited) {
    ContainerSpec before = tried.getTask().getContainer();
    ContainerSpec after = edited.getTask().getContainer();
    return before.getImage().equals(after.getImage()) && before.getMountsList().equals(after.getMountsList())
        && tried.getEndpoint().getPortsList().equals(edited.getEndpoint().getPortsList())
        && tried.getAnnotations().equals(edited.getAnnotations());
  }

  /** Turns a change that a stack's deploy has just written into a blue-green trial. */
  public static Service.Builder beginForDeploy(Service before, Service.Builder changed) {
    withPrevious(changed, before.getRollout().hasTrial() || hasFailed(before) ? atPrevious(before) : before);
    begin(changed, RolloutPolicy.OF_DEPLOY);
    changed.getRolloutBuilder().setOfDeploy(true);
    return changed;
  }

  /** Gives the traffic to the next set. The old one stays until the deploy ends. */
  public static Service.Builder promotedByDeploy(Service.Builder service) {
    promoted(service, RolloutPolicy.OF_DEPLOY).getRolloutBuilder().setOfDeploy(true);
    return service;
  }

  /** A version whose update is paused must not reach more slots because the next one is tried. */
  private static boolean hasFailed(Service service) {
    return service.getUpdateStatus().getState() == UpdateState.PAUSED && service.hasPreviousSpec()
        && !Schedule.isJobOrScheduled(service.getPreviousSpec());
  }

  private static Service atPrevious(Service service) {
    return service.toBuilder().setSpec(service.getPreviousSpec()).setSpecVersion(service.getPreviousSpecVersion()).build();
  }

  private static Service.Builder withPrevious(Service.Builder changed, Service previous) {
    return changed.setPreviousSpec(previous.getSpec()).setPreviousSpecVersion(previous.getSpecVersion());
  }

  private static boolean hasNextSet(Rollout rollout) {
    return rollout.getNextSet() != 0;
  }

  private static void begin(Service.Builder changed, RolloutPolicy policy) {
    Rollout.Builder rollout = changed.getRolloutBuilder().clearKept().clearNextSet();
    Rollout.Trial.Builder trial = Rollout.Trial.newBuilder().setVersion(changed.getSpecVersion().getIndex());
    if (policy.blueGreen()) {
      rollout.setLastSet(rollout.getLastSet() + 1).setNextSet(rollout.getLastSet());
    } else {
      // The canaries of an earlier trial stay, so that no further slots run what is not promoted.
      trial.addAllCanarySlots(rollout.getTrial().getCanarySlotsList()).addAllCanaryNodes(rollout.getTrial().getCanaryNodesList());
    }
    rollout.setTrial(trial);
  }

  /** Waiting clients exit based on the status, so it is kept unless other tasks must start. */
  private static void continueTrial(Service before, Service.Builder changed, RolloutPolicy policy) {
    if (!RolloutPolicy.of(before.getSpec()).flatMap(RolloutPolicy::canaries).equals(policy.canaries())) {
      changed.getRolloutBuilder().getTrialBuilder().clearSlots();
    } else if (before.hasUpdateStatus() && !EffectiveService.isStopped(before.getSpec())) {
      changed.setUpdateStatus(before.getUpdateStatus());
    }
  }

  private static Service.Builder promotionRequested(Service.Builder changed, RolloutPolicy policy) {
    if (!policy.blueGreen()) {
      return promoted(changed, policy);
    }
    changed.getRolloutBuilder().getTrialBuilder().setPromote(true).clearFailure();
    return updating(changed);
  }

  /** Ends the trial. The other slots are updated next, or the next set gets the traffic. */
  public static Service.Builder promoted(Service.Builder service, RolloutPolicy policy) {
    Rollout before = service.getRollout();
    ended(service);
    if (hasNextSet(before)) {
      service.getRolloutBuilder().setServingSet(before.getNextSet());
      if (policy.keepOld().isPositive()) {
        service.getRolloutBuilder().getKeptBuilder().setSet(before.getServingSet());
      }
    }
    return updating(service);
  }

  private static Service.Builder updating(Service.Builder service) {
    if (service.hasUpdateStatus() && service.getUpdateStatus().getState() != UpdateState.ROLLBACK_STARTED) {
      service.getUpdateStatusBuilder().setState(UpdateState.UPDATING).setMessage("update in progress").clearReason();
    }
    return service;
  }

  /** @param reverted the service with its previous spec as its spec */
  public static Service.Builder rolledBack(Service before, Service.Builder reverted) {
    Rollout rollout = before.getRollout();
    if (rollout.hasTrial()) {
      return ended(reverted).clearPreviousSpec().clearPreviousSpecVersion();
    }
    if (rollout.hasKept()) {
      reverted.getRolloutBuilder().setServingSet(rollout.getKept().getSet()).getKeptBuilder().setSet(rollout.getServingSet());
      return reverted.hasPreviousSpec() ? reverted : ended(reverted);
    }
    RolloutPolicy.of(reverted.getSpec()).filter(RolloutPolicy::blueGreen)
        .filter(policy -> reverted.hasPreviousSpec() && !Schedule.isJobOrScheduled(before.getSpec()))
        .filter(policy -> SpecChange.replacesTasks(before, reverted.build())).ifPresent(policy -> {
          begin(reverted, policy);
          promotionRequested(reverted, policy);
        });
    return reverted;
  }

  /** Only the serving set stays, and all its slots get the spec. */
  public static Service.Builder ended(Service.Builder service) {
    if (service.hasRollout()) {
      service.getRolloutBuilder().clearTrial().clearNextSet().clearKept().clearOfDeploy();
    }
    return service;
  }
}
