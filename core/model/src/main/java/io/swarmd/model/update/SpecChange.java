package io.swarmd.model.update;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.Version;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.label.UnversionedLabels;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskTemplate;
import java.time.Instant;
import java.util.Optional;

/** Replaces the spec of a service; the orchestrator then updates its tasks. Pure. */
public final class SpecChange {

  private SpecChange() {}

  /**
   * A user-requested change. The current spec becomes the previous one, unless only {@link UnversionedLabels} change: then the
   * rollback target is unchanged.
   *
   * @param version the version of the service that the user has seen
   */
  public static Service.Builder requested(Service service, ServiceSpec spec, Version version) {
    return RolloutTransitions.requested(service, ordinaryChange(service, RolloutTransitions.stored(spec), version),
        RolloutPolicy.promotes(spec));
  }

  private static Service.Builder ordinaryChange(Service service, ServiceSpec spec, Version version) {
    Service.Builder changed = to(spec, service, version).clearUpdateStatus();
    boolean onlySteered = !spec.equals(service.getSpec()) && spec.equals(UnversionedLabels.copyFrom(spec, service.getSpec()));
    return onlySteered ? changed
        : changed.setPreviousSpec(service.getSpec()).setPreviousSpecVersion(service.getSpecVersion());
  }

  /** The rollback target: the previous spec, with the current control labels and autoscaled count. */
  public static ServiceSpec rollbackSpec(Service service) {
    return RolloutTransitions.concerns(service) || Scaling.of(service.getSpec()).isPresent() ? SlotVersions.previousSpec(service)
        : UnversionedLabels.copyFrom(service.getSpec(), service.getPreviousSpec());
  }

  /** Whether managers may start tasks of the previous spec without a user-requested rollback. */
  public static boolean mayRevertAutomatically(Service service) {
    return service.hasPreviousSpec() && (RolloutTransitions.concerns(service)
        || service.getSpec().getUpdate().getFailureAction() == UpdateConfig.FailureAction.ROLLBACK);
  }

  /** A rollback after a failure. It leaves no previous spec. */
  public static Service.Builder autoRolledBack(Service service) {
    Service.Builder back =
        service.toBuilder().setSpec(rollbackSpec(service)).clearSpecVersion().clearPreviousSpec().clearPreviousSpecVersion();
    if (service.hasPreviousSpecVersion()) {
      back.setSpecVersion(service.getPreviousSpecVersion());
    }
    return RolloutTransitions.rolledBack(service, back);
  }

  private static Service.Builder to(ServiceSpec spec, Service service, Version version) {
    Service.Builder changed = service.toBuilder().setSpec(spec).setSpecVersion(version);
    boolean waits = !StartOrder.of(spec.getAnnotations()).isEmpty()
        && (service.getWaitsForOthers() || !ServiceMode.of(service).job() && replacesTasks(service, changed.build()));
    boolean waitsForVolume = service.getWaitsForOthers() && StartOrder.of(service.getSpec().getAnnotations()).isEmpty();
    return changed.setWaitsForOthers(waits || waitsForVolume);
  }

  /** Scaling does not, so new tasks need not wait then: an outage of one service must not spread to others. */
  public static boolean replacesTasks(Service before, Service after) {
    Task running = TaskTemplate.of(before, Optional.empty(), Instant.EPOCH)
        .make("", Slot.numbered(before.getId(), 1), TaskState.RUNNING).toBuilder()
        .clearSpecVersion().setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING)).build();
    return new TaskDrift(after.toBuilder().clearRollout().build(), id -> Optional.empty()).dirty(running);
  }

  /**
   * An automatic change by managers. If an update is running or paused, the change joins it, so that a rollback still restores
   * the spec before that update. A job is not rerun: its next run has the new spec.
   */
  public static Service byManagers(Service service, ServiceSpec spec) {
    Version version = service.getMeta().getVersion();
    if (RolloutTransitions.concerns(service)) {
      // A plain restart has nothing new to try, and nobody would promote it.
      boolean promotes = !service.getRollout().hasTrial()
          && spec.getTask().getForceUpdate() != service.getSpec().getTask().getForceUpdate();
      return RolloutTransitions.requested(service, ordinaryChange(service, spec, version), promotes).build();
    }
    return ServiceMode.of(service).job() || isUpdating(service)
        ? to(spec, service, version).build() : requested(service, spec, version).build();
  }

  /** Whether an update or a rollback runs or is paused. */
  public static boolean isUpdating(Service service) {
    return switch (service.getUpdateStatus().getState()) {
      case UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED -> true;
      case UNKNOWN, COMPLETED, ROLLBACK_COMPLETED, UNRECOGNIZED -> false;
    };
  }
}
