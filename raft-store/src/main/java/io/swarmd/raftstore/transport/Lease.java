package io.swarmd.raftstore.transport;

import java.time.Duration;

/**
 * How long a leader may answer reads without asking the others, after a majority has answered it. The majority elects no other
 * leader in that time, so all managers must use the same value: it does not grow with an election timeout set on a single
 * manager.
 */
public record Lease(Duration duration) {

  private static final Duration MAX_DURATION = Duration.ofMillis(500);

  /** The lease for an election timeout. */
  public static Lease of(Duration electionTimeout) {
    Duration half = electionTimeout.dividedBy(2);
    return new Lease(half.compareTo(MAX_DURATION) < 0 ? half : MAX_DURATION);
  }

  /** How often an idle leader must send heartbeats so that its lease never expires. */
  Duration heartbeat() {
    return duration.dividedBy(2);
  }

  /** How long after its last message a leader's lease has certainly expired, even if clocks differ by a tenth. */
  public Duration expiry() {
    return duration.plus(duration.dividedBy(10));
  }
}
