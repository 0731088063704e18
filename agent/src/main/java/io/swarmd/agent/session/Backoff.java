package io.swarmd.agent.session;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The delay before the next session: a random time below a bound that grows with each failure (dispatch sheet, 3.2.2), so that
 * the agents of a cluster do not all reconnect at the same moment.
 *
 * @param bound upper limit of the delay; zero for no delay
 */
public record Backoff(Duration bound) {

  /** The state without failures. */
  public static final Backoff NONE = new Backoff(Duration.ZERO);

  private static final Duration FIRST = Duration.ofMillis(100);
  private static final Duration MAX = Duration.ofSeconds(8);

  /** The state after another failure. */
  public Backoff afterFailure() {
    Duration next = FIRST.plus(bound.multipliedBy(2));
    return new Backoff(next.compareTo(MAX) > 0 ? MAX : next);
  }

  public Duration draw(RandomGenerator random) {
    return bound.isZero() ? Duration.ZERO : Duration.ofNanos(random.nextLong(bound.toNanos()));
  }
}
