package io.swarmd.agent.exec;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Polls for events that the system does not report, such as the exit of a process that is not our child. */
public final class Polling {

  private Polling() {}

  /** Polls until the condition holds. Returns false on timeout. */
  public static boolean waitUntil(BooleanSupplier condition, Duration timeout, long pollMillis) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end >= 0) {
        return false;
      }
      Thread.sleep(pollMillis);
    }
    return true;
  }
}
