package io.swarmd.network.probe;

import io.swarmd.api.v1.ProbeAnswer;

/**
 * The state of the probe of one target, which decides what to send next: a small packet until one is answered, then one of the
 * largest size.
 *
 * @param tries how many packets of the current size were sent
 * @param byTcp whether the target refused a TCP connection
 */
record PathProbe(ProbeAnswer known, int tries, boolean byTcp) {

  private static final int MAX_TRIES = 3;

  static PathProbe of(String taskId) {
    return new PathProbe(ProbeAnswer.newBuilder().setTaskId(taskId).build(), 0, false);
  }

  boolean isFinished() {
    return known.getLargeAnswered() || tries == MAX_TRIES;
  }

  boolean sendsLarge() {
    return known.getSmallAnswered();
  }

  /** Whether the next try includes a TCP connection. The target may drop datagrams by rules of its own. */
  boolean needsTcp() {
    return !sendsLarge() && tries > 0 && !byTcp;
  }

  PathProbe sent() {
    return new PathProbe(known, tries + 1, byTcp);
  }

  /** The last datagram was answered. */
  PathProbe answered(int microseconds) {
    ProbeAnswer.Builder better = known.toBuilder().setDetail("").setMicroseconds(minRoundTrip(microseconds));
    return sendsLarge() ? new PathProbe(better.setLargeAnswered(true).build(), tries, byTcp)
        : new PathProbe(better.setSmallAnswered(true).build(), 0, byTcp);
  }

  PathProbe answeredByTcp(int microseconds) {
    return new PathProbe(known.toBuilder().setMicroseconds(minRoundTrip(microseconds)).build(), tries, true);
  }

  private int minRoundTrip(int microseconds) {
    return known.getMicroseconds() == 0 ? microseconds : Math.min(known.getMicroseconds(), microseconds);
  }

  /** This node's kernel knows why the last datagram was not sent or got lost. */
  PathProbe failed(String reason) {
    return new PathProbe(known.toBuilder().setDetail(reason).build(), tries, byTcp);
  }

  ProbeAnswer result() {
    return byTcp && !known.getSmallAnswered() ? known.toBuilder().setSmallAnswered(true).setOnlyTcp(true).build() : known;
  }
}
