package io.swarmd.model.scaling;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CountChange;
import io.swarmd.api.v1.CountChange.Cause;
import io.swarmd.api.v1.CountSource;
import io.swarmd.api.v1.ScalingStatus;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.Optional;

/**
 * Interprets the replica count that a client sends, so that deploys do not undo scaling (docs/reference/orchestration/scaling.md,
 * 22.3). Pure.
 *
 * @param spec the client's, with the intended count. Bounds are not applied yet, so changing only them starts no update.
 * @param count the resulting count; meaningless without a status
 * @param status empty if the service is not autoscaled
 * @param warning for the client; empty if there is none
 */
public record RequestedReplicas(ServiceSpec spec, long count, Optional<ScalingStatus> status, String warning) {

  /** For a new service. */
  public static RequestedReplicas first(ServiceSpec spec, CountSource source) {
    return Scaling.of(spec).map(scaling -> {
      long requested = spec.getReplicated().getReplicas();
      long count = requested == 0 ? 0 : scaling.bounded(requested);
      ScalingStatus status = recordSource(ScalingStatus.getDefaultInstance(), source, requested).build();
      // Many clients send 1 by default.
      return new RequestedReplicas(spec, count, Optional.of(status), requested == 1 ? ""
          : warning(spec, scaling, requested, count));
    }).orElseGet(() -> unchanged(spec, Optional.empty()));
  }

  /** For a change of a service. */
  public static RequestedReplicas of(Service stored, ServiceSpec spec, CountSource source, Instant now) {
    Optional<Scaling> scaling = Scaling.of(spec);
    ScalingStatus before = stored.getScaling();
    if (scaling.isEmpty() || !stored.getSpec().hasReplicated()) {
      return unchanged(spec, Optional.empty());
    }
    if (scaling.get().fromHelper() && before.getReason() == ScalingStatus.Reason.LEFT_TO_HELPER) {
      return unchanged(spec, Optional.of(before));
    }
    long current = stored.getSpec().getReplicated().getReplicas();
    long sent = spec.getReplicated().getReplicas();
    // Autoscaling is off at 0, so there is no conflict.
    boolean asBefore = source == CountSource.COUNT_OF_FILE && before.hasFileCount() && before.getFileCount() == sent
        && sent != 0 && current != 0;
    long requested = asBefore || source == CountSource.COUNT_NOT_GIVEN ? current : sent;
    long count = requested == 0 ? 0 : scaling.get().bounded(requested);

    ScalingStatus.Builder status = recordSource(before, source, sent);
    if (count != current) {
      Cause sender = source == CountSource.COUNT_OF_FILE ? Cause.FILE : Cause.HAND;
      status.setLastChange(CountChange.newBuilder().setFrom(current).setTo(count).setAt(WireTime.timestamp(now))
          .setCause(requested == current ? Cause.BOUNDS : sender));
    }
    String warning = asBefore && count == current && sent != current
        ? name(spec) + " keeps its " + ScalingText.tasks(current) + ": it is autoscaled, and the file has replicas: " + sent
            + " as before"
        : warning(spec, scaling.get(), requested, count);
    return new RequestedReplicas(withCount(spec, requested), count, Optional.of(status.build()), warning);
  }

  private static RequestedReplicas unchanged(ServiceSpec spec, Optional<ScalingStatus> status) {
    return new RequestedReplicas(spec, spec.getReplicated().getReplicas(), status, "");
  }

  private static ScalingStatus.Builder recordSource(ScalingStatus status, CountSource source, long sent) {
    return switch (source) {
      case COUNT_OF_FILE -> status.toBuilder().setFileCount(sent);
      case COUNT_NOT_GIVEN -> status.toBuilder().clearFileCount();
      case COUNT_BY_HAND, UNRECOGNIZED -> status.toBuilder();
    };
  }

  private static String warning(ServiceSpec spec, Scaling scaling, long requested, long count) {
    if (count == 0) {
      return name(spec) + " has 0 tasks: it is not autoscaled until you set more";
    }
    return count == requested ? "" : name(spec) + " gets " + ScalingText.tasks(count) + ", not " + requested
        + ": it is autoscaled from " + scaling.min() + " to " + scaling.max();
  }

  private static String name(ServiceSpec spec) {
    return "service " + spec.getAnnotations().getName();
  }

  /** Returns the spec of a replicated service with another count. */
  public static ServiceSpec withCount(ServiceSpec spec, long count) {
    return spec.toBuilder().setReplicated(spec.getReplicated().toBuilder().setReplicas(count)).build();
  }

  /** Completes a service that has got {@link #spec}. */
  public Service.Builder applyTo(Service.Builder service) {
    return status.map(scaled -> service.setSpec(withCount(service.getSpec(), count)).setScaling(scaled))
        .orElseGet(service::clearScaling);
  }
}
