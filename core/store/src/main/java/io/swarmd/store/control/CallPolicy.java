package io.swarmd.store.control;

import io.swarmd.loop.Backoff;
import java.time.Duration;
import java.util.Optional;

/**
 * The timing of an {@link AsyncCall}. The retry delay doubles with each consecutive failure.
 *
 * @param timeout empty for a call that may run indefinitely
 */
public record CallPolicy(Optional<Duration> timeout, Backoff backoff) {

  private static final Backoff NO_DELAY = new Backoff(Duration.ZERO, Duration.ZERO);
  public static final CallPolicy NO_TIMEOUT = new CallPolicy(Optional.empty(), NO_DELAY);

  /** Has no retry delay, for loops that store the time of the next attempt or that never retry. */
  public static CallPolicy withTimeout(Duration timeout) {
    return new CallPolicy(Optional.of(timeout), NO_DELAY);
  }

  public CallPolicy retryAfter(Duration min, Duration max) {
    return new CallPolicy(timeout, new Backoff(min, max));
  }
}
