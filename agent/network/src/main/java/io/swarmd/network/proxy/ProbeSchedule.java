package io.swarmd.network.proxy;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Probes new targets at once and others periodically, and keeps the results. The work of a round is bounded, so with many targets
 * the interval grows. Not thread-safe.
 */
final class ProbeSchedule<T> {

  /** A task that has just started is expected to open its port soon. */
  private static final int FAST_RETRIES = 30;
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private final Duration interval;
  private final int maxPerRound;
  private final Map<T, History> targets = new HashMap<>();

  /** @param failures in a row */
  private record History(Optional<ProbeResult> result, int failures, boolean hasPassed, long dueNanos) {

    static final History NEW = new History(Optional.empty(), 0, false, Long.MIN_VALUE);
  }

  ProbeSchedule(Duration interval, int maxPerRound) {
    this.interval = interval;
    this.maxPerRound = maxPerRound;
  }

  void setTargets(Set<T> wanted) {
    targets.keySet().retainAll(wanted);
    wanted.forEach(target -> targets.putIfAbsent(target, History.NEW));
  }

  /** Runs the due probes in parallel and waits for them. Returns whether a result has changed. */
  boolean run(Function<T, ProbeResult> probe, long nowNanos) {
    Map<T, CompletableFuture<ProbeResult>> running = new HashMap<>();
    targets.entrySet().stream().filter(target -> target.getValue().dueNanos() <= nowNanos)
        .sorted(Comparator.comparingLong(target -> target.getValue().dueNanos())).limit(maxPerRound).map(Map.Entry::getKey)
        .forEach(target -> running.put(target, CompletableFuture.supplyAsync(() -> probe.apply(target),
            Thread::startVirtualThread).exceptionally(_ -> ProbeResult.UNKNOWN)));
    boolean changed = false;
    for (Map.Entry<T, CompletableFuture<ProbeResult>> each : running.entrySet()) {
      History before = targets.get(each.getKey());
      History after = after(before, each.getValue().join(), nowNanos);
      targets.put(each.getKey(), after);
      changed |= !after.result().equals(before.result());
    }
    return changed;
  }

  boolean hasDue(long nowNanos) {
    return targets.values().stream().anyMatch(history -> history.dueNanos() <= nowNanos);
  }

  /** A single failure does not count: the target may have been replaced during the probe. */
  private History after(History before, ProbeResult result, long nowNanos) {
    if (result == ProbeResult.PASSED) {
      return new History(Optional.of(result), 0, true, nowNanos + interval.toNanos());
    }
    return new History(before.failures() == 0 ? before.result() : Optional.of(result), before.failures() + 1, before.hasPassed(),
        before.failures() < FAST_RETRIES ? nowNanos : nowNanos + RETRY_INTERVAL.toNanos());
  }

  /** Empty until there is a result. */
  Optional<ProbeResult> result(T target) {
    return targets.getOrDefault(target, History.NEW).result();
  }

  boolean hasEverPassed(T target) {
    return targets.getOrDefault(target, History.NEW).hasPassed();
  }
}
