package io.swarmd.dockerapi.swarm;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Holds calls while this node's manager starts. All calls share one timeout, which begins with the first, so that a manager that
 * cannot finish its start does not delay every later command.
 */
final class StartingManager {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final BooleanSupplier isStarting;
  private final LongSupplier nanoTime;
  private final LongConsumer sleepNanos;
  private OptionalLong waitingSince = OptionalLong.empty();

  StartingManager(BooleanSupplier isStarting, LongSupplier nanoTime, LongConsumer sleepNanos) {
    this.isStarting = isStarting;
    this.nanoTime = nanoTime;
    this.sleepNanos = sleepNanos;
  }

  void await() {
    while (mustWait() && !Thread.currentThread().isInterrupted()) {
      sleepNanos.accept(POLL_INTERVAL.toNanos());
    }
  }

  private synchronized boolean mustWait() {
    if (!isStarting.getAsBoolean()) {
      waitingSince = OptionalLong.empty();
      return false;
    }
    long now = nanoTime.getAsLong();
    long since = waitingSince.orElse(now);
    waitingSince = OptionalLong.of(since);
    return now - since < TIMEOUT.toNanos();
  }
}
