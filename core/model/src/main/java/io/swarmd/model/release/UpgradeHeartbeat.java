package io.swarmd.model.release;

import io.swarmd.api.ClusterSpec;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.Optional;

/**
 * The longer heartbeat period during an upgrade, so that a node that restarts slowly is not marked down and keeps its tasks. It
 * is a setting of the cluster because leaders of every release obey that. Pure.
 */
public final class UpgradeHeartbeat {

  /** On the cluster: the period to restore. */
  public static final String LABEL = "swarmd.usual-heartbeat";

  private static final Duration PERIOD = Duration.ofMinutes(1);

  private UpgradeHeartbeat() {}

  public static Duration periodOf(ClusterSpec spec) {
    return WireTime.duration(spec.getDispatcher().getHeartbeatPeriod());
  }

  /** Empty if the period is long enough already. */
  public static Optional<ClusterSpec> extended(ClusterSpec spec) {
    if (periodOf(spec).compareTo(PERIOD) >= 0) {
      return Optional.empty();
    }
    ClusterSpec.Builder changed = spec.toBuilder();
    changed.getAnnotationsBuilder().putLabels(LABEL, Durations.format(periodOf(spec)));
    changed.getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(PERIOD));
    return Optional.of(changed.build());
  }

  /** Empty unless the period was extended. One that a user has set since then stays. */
  public static Optional<ClusterSpec> restored(ClusterSpec spec) {
    if (!spec.getAnnotations().containsLabels(LABEL)) {
      return Optional.empty();
    }
    ClusterSpec.Builder changed = spec.toBuilder();
    changed.getAnnotationsBuilder().removeLabels(LABEL);
    if (periodOf(spec).equals(PERIOD)) {
      Durations.parse(spec.getAnnotations().getLabelsOrThrow(LABEL)).filter(usual -> !usual.isNegative())
          .ifPresent(usual -> changed.getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(usual)));
    }
    return Optional.of(changed.build());
  }
}
