package io.swarmd.model.status;

import java.time.Instant;
import java.util.Optional;

/** The time of one evaluation. It records the first deadline still ahead, until which the result holds. */
public final class StatusClock {

  private final Instant now;
  private Optional<Instant> nextDeadline = Optional.empty();

  public StatusClock(Instant now) {
    this.now = now;
  }

  public Instant now() {
    return now;
  }

  public boolean hasReached(Instant deadline) {
    expireAt(deadline);
    return !deadline.isAfter(now);
  }

  public void expireAt(Instant deadline) {
    if (deadline.isAfter(now) && nextDeadline.map(deadline::isBefore).orElse(true)) {
      nextDeadline = Optional.of(deadline);
    }
  }

  public Optional<Instant> nextDeadline() {
    return nextDeadline;
  }

  public boolean holdsAt(Instant time) {
    return !time.isBefore(now) && nextDeadline.map(time::isBefore).orElse(true);
  }
}
