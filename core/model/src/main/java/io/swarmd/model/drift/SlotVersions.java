package io.swarmd.model.drift;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Rollout;
import io.swarmd.model.label.UnversionedLabels;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.task.Slot;

/**
 * Decides which version each slot of a service should run (docs/reference/orchestration/rollouts.md, 23.2). It returns the
 * service as if it had only that version and that task set, so that the usual rules apply. Never store the result. Pure.
 */
public final class SlotVersions {

  private SlotVersions() {}

  /** Whether slots of the service may have different desired versions. */
  public static boolean differ(Service service) {
    return service.getRollout().hasTrial() || service.getRollout().hasKept();
  }

  /** The desired version for this task's slot. */
  public static Service of(Service service, Task task) {
    return of(service, Slot.of(task), task.getTaskSet());
  }

  /** The desired version for a slot of this set. */
  public static Service of(Service service, Slot slot, long set) {
    if (!service.hasRollout()) {
      return service;
    }
    return isNewest(service, slot, set) ? newest(service, set) : previous(service, set);
  }

  /** Whether the slot is to run the service's spec, and not its previous one. */
  public static boolean isNewest(Service service, Slot slot, long set) {
    Rollout rollout = service.getRollout();
    return switch (TaskRole.ofSet(rollout, set)) {
      case SERVING, CANARY -> !rollout.hasTrial() || TaskRole.isCanary(rollout, slot);
      case NEXT -> true;
      case KEPT -> false;
      case DROPPED -> !rollout.hasTrial();
    };
  }

  /** The service with its spec for all slots. */
  public static Service newest(Service service, long set) {
    return service.toBuilder().setRollout(Rollout.newBuilder().setServingSet(set)).build();
  }

  /** The service with its previous spec for all slots. */
  public static Service previous(Service service, long set) {
    return EffectiveService.of(newest(service, set).toBuilder().setSpec(previousSpec(service))
        .setSpecVersion(service.getPreviousSpecVersion()).build());
  }

  /** The previous spec, with the current control labels and replica count. */
  public static ServiceSpec previousSpec(Service service) {
    ServiceSpec previous = UnversionedLabels.copyFrom(service.getSpec(), service.getPreviousSpec());
    return service.getSpec().hasReplicated() ? previous.toBuilder().setReplicated(service.getSpec().getReplicated()).build()
        : previous;
  }
}
