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
  private static final long LEAST_GROWTH = 4;
  /** Sums of rates are not exact, and 3.0000001 must not become 4. */
  private static final double ROUNDING = 1e-6;

  private ScalingRule() {}

  /** A number of tasks at a time. */
  public record Count(Instant at, long tasks) {}

  /**
   * The leader's state for a service.
   *
   * @param count the last decision's count; any other was set externally
   * @param answers recent recommendations
   * @param grownFrom the counts before recent scale-ups
   */
  public record Memory(long count, List<Count> answers, List<Count> grownFrom) {

    public static final Memory NONE = new Memory(-1, List.of(), List.of());
  }

  /**
   * A decision.
   *
   * @param percent per-task usage of the deciding resource
   * @param memory for the next decision, once the count is stored
   */
  public record Decision(long count, Reason reason, Cause cause, double percent, boolean ofRequests, Memory memory) {}

  private record Answer(Load load, long tasks) {}

  /**
   * Decides for a service that has at least one task.
   *
   * @param loads one for each target
   * @param updating whether an update runs or is paused
   */
  public static Decision decide(Scaling scaling, long present, List<Load> loads, boolean updating, Memory before, Instant now) {
    // A count new to this leader holds for five minutes, like a recommendation: it was set manually or by the previous leader.
    Memory known = before.count == present ? before : new Memory(present, List.of(new Count(now, present)), List.of());
    Answer answer = loads.stream().map(load -> new Answer(load, needed(load, present)))
        .max(Comparator.comparingLong(Answer::tasks).thenComparingDouble(one -> one.load.percent() / one.load.target().percent()))
        .orElseThrow();
    List<Count> answers = plus(recent(known.answers, SHRINK_WINDOW, now), new Count(now, answer.tasks));
    List<Count> grownFrom = recent(known.grownFrom, GROWTH_WINDOW, now);

    long wanted;
    if (answer.tasks > present) {
      long base = grownFrom.isEmpty() ? present : grownFrom.getFirst().tasks;
      wanted = Math.max(present, Math.min(answer.tasks, Math.max(2 * base, base + LEAST_GROWTH)));
    } else {
      wanted = updating ? present : Math.min(present, answers.stream().mapToLong(Count::tasks).max().orElseThrow());
    }
    long count = scaling.bounded(wanted);
    return new Decision(count, reason(scaling, answer, present, count, updating),
        scaling.bounded(present) == present ? answer.load.target().kind().cause() : Cause.BOUNDS, answer.load.percent(),
        answer.load.target().kind() == ScalingTarget.Kind.REQUESTS,
        new Memory(count, answers, count > present ? plus(grownFrom, new Count(now, present)) : grownFrom));
  }

  /** Missing metrics are assumed to dampen the step in either direction, but must not prevent scaling up. */
  private static long needed(Load load, long present) {
    double ratio = load.percent() / load.target().percent();
    if (load.measured() == 0 || Math.abs(ratio - 1) <= TOLERANCE) {
      return present;
    }
    if (ratio > 1) {
      double tasks = ratio * (load.measured() + load.silent());
      return tasks <= present * (1 + TOLERANCE) ? present : roundedUp(tasks);
    }
    return Math.min(present, roundedUp(ratio * load.measured()) + Math.max(0, present - load.measured()));
  }

  private static long roundedUp(double tasks) {
    return (long) Math.ceil(tasks - ROUNDING);
  }

  private static Reason reason(Scaling scaling, Answer answer, long present, long count, boolean updating) {
    double ratio = answer.load.percent() / answer.load.target().percent();
    if (answer.load.measured() == 0) {
      return Reason.NO_FIGURES;
    }
    if (count == scaling.max() && answer.tasks > count) {
      return Reason.AT_MAX;
    }
    if (count > present || ratio > 1 + TOLERANCE) {
      return Reason.GROWS;
    }
    if (answer.tasks >= count) {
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
