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
      long asked = spec.getReplicated().getReplicas();
      long count = asked == 0 ? 0 : scaling.bounded(asked);
      ScalingStatus status = noted(ScalingStatus.getDefaultInstance(), source, asked).build();
      // Many clients send 1 by default.
      return new RequestedReplicas(spec, count, Optional.of(status), asked == 1 ? "" : warning(spec, scaling, asked, count));
    }).orElseGet(() -> asItIs(spec, Optional.empty()));
  }

  /** For a change of a service. */
  public static RequestedReplicas of(Service stored, ServiceSpec spec, CountSource source, Instant now) {
    Optional<Scaling> scaling = Scaling.of(spec);
    ScalingStatus before = stored.getScaling();
    if (scaling.isEmpty() || !stored.getSpec().hasReplicated()) {
      return asItIs(spec, Optional.empty());
    }
    if (scaling.get().ofHelper() && before.getReason() == ScalingStatus.Reason.LEFT_TO_HELPER) {
      return asItIs(spec, Optional.of(before));
    }
    long present = stored.getSpec().getReplicated().getReplicas();
    long sent = spec.getReplicated().getReplicas();
    // Autoscaling is off at 0, so there is no conflict.
    boolean asBefore = source == CountSource.COUNT_OF_FILE && before.hasFileCount() && before.getFileCount() == sent
        && sent != 0 && present != 0;
    long asked = asBefore || source == CountSource.COUNT_NOT_GIVEN ? present : sent;
    long count = asked == 0 ? 0 : scaling.get().bounded(asked);

    ScalingStatus.Builder status = noted(before, source, sent);
    if (count != present) {
      Cause sender = source == CountSource.COUNT_OF_FILE ? Cause.FILE : Cause.HAND;
      status.setLastChange(CountChange.newBuilder().setFrom(present).setTo(count).setAt(WireTime.timestamp(now))
          .setCause(asked == present ? Cause.BOUNDS : sender));
    }
    String warning = asBefore && count == present && sent != present
        ? name(spec) + " keeps its " + ScalingText.tasks(present) + ": it is autoscaled, and the file has replicas: " + sent
            + " as before"
        : warning(spec, scaling.get(), asked, count);
    return new RequestedReplicas(withCount(spec, asked), count, Optional.of(status.build()), warning);
  }

  /** While some manager lacks autoscaling, the count is left to clients and helpers. */
  public static RequestedReplicas unscaled(ServiceSpec spec) {
    return asItIs(spec, Optional.empty());
  }

  private static RequestedReplicas asItIs(ServiceSpec spec, Optional<ScalingStatus> status) {
    return new RequestedReplicas(spec, spec.getReplicated().getReplicas(), status, "");
  }

  private static ScalingStatus.Builder noted(ScalingStatus status, CountSource source, long sent) {
    return switch (source) {
      case COUNT_OF_FILE -> status.toBuilder().setFileCount(sent);
      case COUNT_NOT_GIVEN -> status.toBuilder().clearFileCount();
      case COUNT_BY_HAND, UNRECOGNIZED -> status.toBuilder();
    };
  }

  private static String warning(ServiceSpec spec, Scaling scaling, long asked, long count) {
    if (count == 0) {
      return name(spec) + " has 0 tasks: it is not autoscaled until you set more";
    }
    return count == asked ? "" : name(spec) + " gets " + ScalingText.tasks(count) + ", not " + asked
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
