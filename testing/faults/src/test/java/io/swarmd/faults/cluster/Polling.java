package io.swarmd.faults.cluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits with a time limit. */
public final class Polling {

  /** The time limit for all waits, long enough for a machine with twenty times more load than it can handle. */
  public static final Duration LIMIT = Duration.ofSeconds(180);

  private static final Duration LOOK = Duration.ofMillis(20);

  private Polling() {}

  /**
   * Polls until the condition holds.
   *
   * @param what a description for the error message
   * @throws AssertionError if it does not hold within {@link #LIMIT}
   */
  public static void until(String what, BooleanSupplier holds) {
    if (!within(LIMIT, holds)) {
      throw new AssertionError(what + " did not happen within " + LIMIT.toSeconds() + " s");
    }
  }

  /** Polls and returns whether the condition held in time. */
  public static boolean within(Duration limit, BooleanSupplier holds) {
    long end = System.nanoTime() + limit.toNanos();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() > end) {
        return false;
      }
      LockSupport.parkNanos(LOOK.toNanos());
    }
    return true;
  }

  /** Waits for the duration of a fault. */
  public static void letLast(Duration span) {
    within(span, () -> false);
  }
}
