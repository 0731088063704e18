package io.swarmd.network.probe;

import io.swarmd.api.v1.ProbeAnswer;

/**
 * What is known about the way to one target, which decides what to send next: a small packet until one is answered, then one of
 * the largest size.
 *
 * @param tries how many packets of the current size were sent
 * @param byTcp whether the target refused a TCP connection
 */
record WayTest(ProbeAnswer known, int tries, boolean byTcp) {

  private static final int MAX_TRIES = 3;

  static WayTest of(String taskId) {
    return new WayTest(ProbeAnswer.newBuilder().setTaskId(taskId).build(), 0, false);
  }

  boolean isOver() {
    return known.getLargeAnswered() || tries == MAX_TRIES;
  }

  boolean sendsLarge() {
    return known.getSmallAnswered();
  }

  /** Whether the next try includes a TCP connection. The target may drop datagrams by rules of its own. */
  boolean needsTcp() {
    return !sendsLarge() && tries > 0 && !byTcp;
  }

  WayTest sent() {
    return new WayTest(known, tries + 1, byTcp);
  }

  /** The last datagram was answered. */
  WayTest answered(int microseconds) {
    ProbeAnswer.Builder better = known.toBuilder().setDetail("").setMicroseconds(shortest(microseconds));
    return sendsLarge() ? new WayTest(better.setLargeAnswered(true).build(), tries, byTcp)
        : new WayTest(better.setSmallAnswered(true).build(), 0, byTcp);
  }

  WayTest answeredByTcp(int microseconds) {
    return new WayTest(known.toBuilder().setMicroseconds(shortest(microseconds)).build(), tries, true);
  }

  private int shortest(int microseconds) {
    return known.getMicroseconds() == 0 ? microseconds : Math.min(known.getMicroseconds(), microseconds);
  }

  /** This node's kernel knows why the last datagram was not sent or got lost. */
  WayTest failed(String reason) {
    return new WayTest(known.toBuilder().setDetail(reason).build(), tries, byTcp);
  }

  ProbeAnswer result() {
    return byTcp && !known.getSmallAnswered() ? known.toBuilder().setSmallAnswered(true).setOnlyTcp(true).build() : known;
  }
}
