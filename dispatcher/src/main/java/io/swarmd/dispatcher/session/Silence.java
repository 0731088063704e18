package io.swarmd.dispatcher.session;

import java.time.Duration;
import java.util.OptionalLong;

/** When a node last missed a heartbeat. It outlives the node's sessions. Thread-safe; times are monotonic nanoseconds. */
public final class Silence {

  private OptionalLong overdueAt = OptionalLong.empty();
  private OptionalLong endedAt = OptionalLong.empty();

  /** The node has called. It is silent again when its next heartbeat is late by more than jitter and latency explain. */
  public synchronized void heard(long now, Duration period) {
    if (isSilent(now)) {
      endedAt = OptionalLong.of(now);
    }
    overdueAt = OptionalLong.of(now + period.plus(period.dividedBy(3)).toNanos());
  }

  /** False for a node that was never heard. */
  public synchronized boolean isSilent(long now) {
    return overdueAt.isPresent() && now - overdueAt.getAsLong() > 0;
  }

  public synchronized boolean endedAfter(long time) {
    return endedAt.isPresent() && endedAt.getAsLong() - time > 0;
  }
}
