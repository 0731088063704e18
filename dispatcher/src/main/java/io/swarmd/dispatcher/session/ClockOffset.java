package io.swarmd.dispatcher.session;

import java.time.Duration;
import java.util.Optional;

/** How far a node's clock is ahead of this manager's. Two heartbeats must agree, as one may be delayed. Thread-safe. */
public final class ClockOffset {

  private static final Duration TOLERANCE = Duration.ofSeconds(2);

  private Optional<Duration> last = Optional.empty();
  private Optional<Duration> confirmed = Optional.empty();

  public synchronized void measured(Duration offset) {
    // Jitter must not change the text of a status.
    if (isNear(last, offset) && !isNear(confirmed, offset)) {
      confirmed = Optional.of(offset);
    }
    last = Optional.of(offset);
  }

  public synchronized Optional<Duration> get() {
    return confirmed;
  }

  private static boolean isNear(Optional<Duration> known, Duration offset) {
    return known.filter(other -> other.minus(offset).abs().compareTo(TOLERANCE) <= 0).isPresent();
  }
}
