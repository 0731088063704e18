package io.swarmd.loop;

import java.time.Duration;

/** A delay that doubles with each failure, up to a limit. Pure. */
public record Backoff(Duration initial, Duration max) {

  /** @param previous zero before the first failure */
  public Duration next(Duration previous) {
    Duration doubled = previous.multipliedBy(2);
    if (doubled.compareTo(max) >= 0) {
      return max;
    }
    return doubled.compareTo(initial) < 0 ? initial : doubled;
  }

  /** @param failures in a row, counted from 1 */
  public Duration after(long failures) {
    Duration delay = initial;
    for (long counted = 1; counted < failures && delay.isPositive() && delay.compareTo(max) < 0; counted++) {
      delay = next(delay);
    }
    return delay;
  }
}
