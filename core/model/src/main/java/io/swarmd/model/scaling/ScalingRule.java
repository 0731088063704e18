package io.swarmd.model.scaling;

import io.swarmd.api.v1.CountChange.Cause;
import io.swarmd.api.v1.ScalingStatus.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Decides how many tasks a service needs for its load (docs/reference/orchestration/scaling.md, 22.2). Pure. */
public final class ScalingRule {

  /** The interval between decisions. */
  public static final Duration PERIOD = Duration.ofSeconds(15);
  /** Usage during startup does not reflect the load. */
  public static final Duration WARM_UP = Duration.ofSeconds(30);
  /** How far the use may be from the target, as a share of the target. */
  static final double TOLERANCE = 0.1;

  private static final Duration SHRINK_WINDOW = Duration.ofMinutes(5);
  private static final Duration GROWTH_WINDOW = Duration.ofSeconds(60);
  private static final long MIN_GROWTH = 4;
  /** Sums of rates are not exact, and 3.0000001 must not become 4. */
  private static final double ROUNDING = 1e-6;

  private ScalingRule() {}

  /** A number of tasks at a time. */
  public record Count(Instant at, long tasks) {}

  /**
   * The leader's state for a service.
   *
   * @param count the last decision's count; any other was set externally
   * @param recommendations recent recommendations
   * @param grownFrom the counts before recent scale-ups
   */
  public record Memory(long count, List<Count> recommendations, List<Count> grownFrom) {

    public static final Memory NONE = new Memory(-1, List.of(), List.of());
  }

  /**
   * A decision.
   *
   * @param percent per-task usage of the deciding resource
   * @param memory for the next decision, once the count is stored
   */
  public record Decision(long count, Reason reason, Cause cause, double percent, boolean ofRequests, Memory memory) {}

  private record Recommendation(Load load, long tasks) {}

  /**
   * Decides for a service that has at least one task.
   *
   * @param loads one for each target
   * @param updating whether an update runs or is paused
   */
  public static Decision decide(Scaling scaling, long current, List<Load> loads, boolean updating, Memory before, Instant now) {
    // A count new to this leader holds for five minutes, like a recommendation: it was set manually or by the previous leader.
    Memory known = before.count == current ? before : new Memory(current, List.of(new Count(now, current)), List.of());
    Recommendation recommendation = loads.stream().map(load -> new Recommendation(load, needed(load, current)))
        .max(Comparator.comparingLong(Recommendation::tasks).thenComparingDouble(one -> one.load.percent() / one.load.target()
            .percent()))
        .orElseThrow();
    List<Count> recommendations = plus(recent(known.recommendations, SHRINK_WINDOW, now), new Count(now, recommendation.tasks));
    List<Count> grownFrom = recent(known.grownFrom, GROWTH_WINDOW, now);

    long wanted;
    if (recommendation.tasks > current) {
      long base = grownFrom.isEmpty() ? current : grownFrom.getFirst().tasks;
      wanted = Math.max(current, Math.min(recommendation.tasks, Math.max(2 * base, base + MIN_GROWTH)));
    } else {
      wanted = updating ? current : Math.min(current, recommendations.stream().mapToLong(Count::tasks).max().orElseThrow());
    }
    long count = scaling.bounded(wanted);
    return new Decision(count, reason(scaling, recommendation, current, count, updating),
        scaling.bounded(current) == current ? recommendation.load.target().kind().cause() : Cause.BOUNDS,
        recommendation.load.percent(),
        recommendation.load.target().kind() == ScalingTarget.Kind.REQUESTS,
        new Memory(count, recommendations, count > current ? plus(grownFrom, new Count(now, current)) : grownFrom));
  }

  /** Missing metrics are assumed to dampen the step in either direction, but must not prevent scaling up. */
  private static long needed(Load load, long current) {
    double ratio = load.percent() / load.target().percent();
    if (load.measured() == 0 || Math.abs(ratio - 1) <= TOLERANCE) {
      return current;
    }
    if (ratio > 1) {
      double tasks = ratio * (load.measured() + load.silent());
      return tasks <= current * (1 + TOLERANCE) ? current : roundedUp(tasks);
    }
    return Math.min(current, roundedUp(ratio * load.measured()) + Math.max(0, current - load.measured()));
  }

  private static long roundedUp(double tasks) {
    return (long) Math.ceil(tasks - ROUNDING);
  }

  private static Reason reason(Scaling scaling, Recommendation recommendation, long current, long count, boolean updating) {
    double ratio = recommendation.load.percent() / recommendation.load.target().percent();
    if (recommendation.load.measured() == 0) {
      return Reason.NO_FIGURES;
    }
    if (count == scaling.max() && recommendation.tasks > count) {
      return Reason.AT_MAX;
    }
    if (count > current || ratio > 1 + TOLERANCE) {
      return Reason.GROWS;
    }
    if (recommendation.tasks >= count) {
      return Reason.FITS;
    }
    if (count == scaling.min()) {
      return Reason.AT_MIN;
    }
    return updating ? Reason.WAITS_FOR_UPDATE : Reason.WAITS_TO_SHRINK;
  }

  private static List<Count> recent(List<Count> counts, Duration window, Instant now) {
    return counts.stream().filter(count -> count.at.plus(window).isAfter(now)).toList();
  }

  private static List<Count> plus(List<Count> counts, Count last) {
    return Stream.concat(counts.stream(), Stream.of(last)).toList();
  }
}
