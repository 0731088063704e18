package io.swarmd.model.update;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.Version;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.SteeringLabels;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskTemplate;
import java.time.Instant;
import java.util.Optional;

/** Gives services another spec, which the orchestrator then brings to their tasks. Pure. */
public final class SpecChange {

  private SpecChange() {}

  /**
   * A change that a user asks for. The present spec becomes the previous one, unless only {@link SteeringLabels} change: then
   * a rollback still leads to what it ran before.
   *
   * @param version the version of the service that the user has seen
   */
  public static Service.Builder asked(Service service, ServiceSpec spec, Version version) {
    Service.Builder changed = to(spec, service, version).clearUpdateStatus();
    boolean onlySteered = !spec.equals(service.getSpec()) && spec.equals(SteeringLabels.as(spec, service.getSpec()));
    return onlySteered ? changed
        : changed.setPreviousSpec(service.getSpec()).setPreviousSpecVersion(service.getSpecVersion());
  }

  /** What a rollback leads to: the previous spec, but with the steering labels of now, and the count that the load asks for. */
  public static ServiceSpec back(Service service) {
    ServiceSpec back = SteeringLabels.as(service.getSpec(), service.getPreviousSpec());
    return Scaling.of(service.getSpec()).isEmpty() ? back
        : back.toBuilder().setReplicated(service.getSpec().getReplicated()).build();
  }

  private static Service.Builder to(ServiceSpec spec, Service service, Version version) {
    Service.Builder changed = service.toBuilder().setSpec(spec).setSpecVersion(version);
    boolean waits = !StartOrder.of(spec.getAnnotations()).isEmpty()
        && (service.getWaitsForOthers() || !ServiceMode.of(service).job() && replacesTasks(service, changed.build()));
    return changed.setWaitsForOthers(waits);
  }

  /** Scaling does not, so new tasks need not wait then: an outage of one service must not spread to others. */
  private static boolean replacesTasks(Service before, Service after) {
    Task running = TaskTemplate.of(before, Optional.empty(), Instant.EPOCH)
        .make("", Slot.numbered(before.getId(), 1), TaskState.RUNNING).toBuilder()
        .clearSpecVersion().setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING)).build();
    return new TaskDrift(after, id -> Optional.empty()).dirty(running);
  }

  /**
   * A change that managers make by themselves. If an update runs or is paused, the change becomes part of it, so that a rollback
   * still leads to the spec before that update. A job is not run again: its next run has the new spec.
   */
  public static Service byManagers(Service service, ServiceSpec spec) {
    Version version = service.getMeta().getVersion();
    return ServiceMode.of(service).job() || isUpdating(service)
        ? to(spec, service, version).build() : asked(service, spec, version).build();
  }

  /** Whether an update or a rollback runs or is paused. */
  public static boolean isUpdating(Service service) {
    return switch (service.getUpdateStatus().getState()) {
      case UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED -> true;
      case UNKNOWN, COMPLETED, ROLLBACK_COMPLETED, UNRECOGNIZED -> false;
    };
  }
}
