package io.swarmd.store.control;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The timing of an {@link AsyncCall}. The retry delay doubles with each consecutive failure.
 *
 * @param timeout empty for a call that may run indefinitely
 */
public record CallPolicy(Optional<Duration> timeout, Duration minRetryDelay, Duration maxRetryDelay) {

  public static final CallPolicy NO_TIMEOUT = new CallPolicy(Optional.empty(), Duration.ZERO, Duration.ZERO);

  /** Has no retry delay, for loops that store the time of the next attempt or that never retry. */
  public static CallPolicy withTimeout(Duration timeout) {
    return new CallPolicy(Optional.of(timeout), Duration.ZERO, Duration.ZERO);
  }

  public CallPolicy retryAfter(Duration min, Duration max) {
    return new CallPolicy(timeout, min, max);
  }

  Duration nextRetryDelay(Duration previous) {
    return previous.isZero() ? minRetryDelay : Collections.min(List.of(previous.multipliedBy(2), maxRetryDelay));
  }
}
