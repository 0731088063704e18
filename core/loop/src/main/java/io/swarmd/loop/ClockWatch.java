package io.swarmd.loop;

import java.time.Duration;
import java.time.Instant;

/**
 * Detects that the wall clock was set or the machine was suspended: the wall-clock time then moved by a different amount than the
 * monotonic time. Check this before relying on stored wall-clock times. For one thread.
 */
public final class ClockWatch {

  /** The largest difference between two checks that is ignored: clocks are slewed, and reading them takes time. */
  public static final Duration TOLERANCE = Duration.ofSeconds(1);

  /** A constant, because Java is slow to negate a duration and loops check at every event. */
  private static final Duration BACKWARDS = TOLERANCE.negated();

  /** Both clocks, read at almost the same time. */
  private record Look(Instant wall, long nanos) {}

  private final Environment environment;
  private Look last;

  public ClockWatch(Environment environment) {
    this.environment = environment;
    this.last = look();
  }

  /** The wall-clock time at the last call of {@link #jumped}, or at construction. */
  public Instant wall() {
    return last.wall;
  }

  /** Whether the wall clock has jumped since the last call, forward or back. */
  public boolean jumped() {
    Look before = last;
    last = look();
    Duration passed = Duration.ofNanos(last.nanos - before.nanos);
    Duration drift = Duration.between(before.wall, last.wall).minus(passed);
    return drift.compareTo(TOLERANCE) > 0 || drift.compareTo(BACKWARDS) < 0;
  }

  /** Reads the clocks again if the thread was delayed between them, because that would look like a jump. */
  private Look look() {
    while (true) {
      long nanos = environment.monotonicNanos();
      Instant wall = environment.now();
      if (environment.monotonicNanos() - nanos < TOLERANCE.toNanos() / 2) {
        return new Look(wall, nanos);
      }
    }
  }
}
