package io.swarmd.identity.join;

import io.swarmd.loop.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.random.RandomGenerator;

/** When certificates are renewed, and how long to wait after failures (identity sheet, 5.2 and 9.1 to 9.3). */
public final class RenewalTimes {


  private RenewalTimes() {}

  /** A random whole minute between 50 % and 80 % of the certificate's validity. */
  public static Instant renewal(Instant notBefore, Instant notAfter, RandomGenerator random) {
    Duration life = Duration.between(notBefore, notAfter);
    Duration half = life.dividedBy(2);
    long window = life.multipliedBy(8).dividedBy(10).toMinutes() - half.toMinutes();
    return window < 1
        ? notBefore.plus(half) : notBefore.plus(Duration.ofMinutes(half.toMinutes() + random.nextLong(window)));
  }

  /** Whether the latest moment of {@link #renewal} has passed. */
  static boolean isOverdue(Instant notBefore, Instant notAfter, Instant now) {
    return now.isAfter(notAfter.minus(Duration.between(notBefore, notAfter).dividedBy(5)));
  }

  /** The pause after the n-th failure, counted from 1: random below base + base * 2^(n-1), never above the cap. */
  public static Duration backoff(int failures, Duration base, Duration cap, RandomGenerator random) {
    Duration bound = base.plus(new Backoff(base, cap).after(failures));
    Duration capped = bound.compareTo(cap) > 0 ? cap : bound;
    return Duration.ofNanos(random.nextLong(capped.toNanos()));
  }
}
