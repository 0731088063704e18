package io.swarmd.swarmctl.provision;

import io.swarmd.model.defaults.FailureSeries;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Decides whether services are back after a node's restart. It takes many readings, as one may fall between two crashes. */
final class ServiceRecovery {

  /** How long they must run without a crash. */
  static final Duration STABLE_PERIOD = FailureSeries.MIN_RECOVERY;

  private final Map<String, Long> expected;
  private final long absentWorkers;
  private RunningServices previous = new RunningServices(Map.of());
  private List<String> lastAffected;
  private long stableSinceNanos;

  /** @param expected the task counts by service */
  ServiceRecovery(Map<String, Long> expected, long absentWorkers, long nowNanos) {
    this.expected = expected;
    this.absentWorkers = absentWorkers;
    this.lastAffected = expected.keySet().stream().sorted().toList();
    this.stableSinceNanos = nowNanos;
  }

  /** Returns the services that lack tasks or have just crashed. */
  List<String> observe(RunningServices now, long nowNanos) {
    List<String> affected = Stream.concat(now.worseThan(expected, absentWorkers).stream(),
        now.crashedSince(previous).stream().filter(expected::containsKey)).distinct().toList();
    previous = now;
    if (!affected.isEmpty()) {
      lastAffected = affected;
      stableSinceNanos = nowNanos;
    }
    return affected;
  }

  /** Empty once all are back. */
  List<String> pending(long nowNanos) {
    return nowNanos - stableSinceNanos >= STABLE_PERIOD.toNanos() ? List.of() : lastAffected;
  }
}
