package io.swarmd.history.event;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Limits a periodic task to a twentieth of the time, but never delays it beyond a maximum period. Not thread-safe. */
final class Throttle {

  private static final int MIN_PERIOD_FACTOR = 20;
  private static final Duration MAX_PERIOD = Duration.ofSeconds(90);

  private final LongSupplier nanos;
  private long nextRun;

  Throttle(LongSupplier nanos) {
    this.nanos = nanos;
    this.nextRun = nanos.getAsLong();
  }

  void runOrSkip(Runnable task) {
    long start = nanos.getAsLong();
    if (start - nextRun >= 0) {
      task.run();
      nextRun = start + Math.min(MIN_PERIOD_FACTOR * (nanos.getAsLong() - start), MAX_PERIOD.toNanos());
    }
  }
}
