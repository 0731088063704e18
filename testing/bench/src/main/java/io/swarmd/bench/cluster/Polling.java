package io.swarmd.bench.cluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Polls for conditions. */
public final class Polling {

  private Polling() {}

  /**
   * Waits until the condition holds.
   *
   * @param what a description for the error message
   * @throws BenchFailure if the condition does not hold in time
   */
  public static void until(String what, Duration every, Duration limit, BooleanSupplier holds) {
    long end = System.nanoTime() + limit.toNanos();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new BenchFailure(what + " did not happen within " + limit.toSeconds() + " s");
      }
      LockSupport.parkNanos(every.toNanos());
    }
  }

  public static void pause(Duration span) {
    long end = System.nanoTime() + span.toNanos();
    until("the end of the wait", Duration.ofMillis(100), span.multipliedBy(2), () -> System.nanoTime() >= end);
  }
}
