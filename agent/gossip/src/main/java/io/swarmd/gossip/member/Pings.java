package io.swarmd.gossip.member;

import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Pings awaiting an ack. */
final class Pings {

  /** A ping with its timeout. */
  private record PendingPing(Timer complete, Consumer<Boolean> outcome) {}

  private static final long SEQUENCE_MASK = 0xFFFF_FFFFL;

  private final EventLoop loop;
  private final Map<Long, PendingPing> byNumber = new HashMap<>();
  private long last;

  Pings(EventLoop loop) {
    this.loop = loop;
  }

  /**
   * Returns the sequence number for a new ping.
   *
   * @param outcome called once with whether the ack arrived in time
   */
  long expect(Duration timeout, Consumer<Boolean> outcome) {
    last = last + 1 & SEQUENCE_MASK;
    long number = last;
    byNumber.put(number, new PendingPing(loop.schedule(timeout, () -> complete(number, false)), outcome));
    return number;
  }

  void acknowledged(long number) {
    complete(number, true);
  }

  private void complete(long number, boolean acknowledged) {
    PendingPing waiting = byNumber.remove(number);
    if (waiting != null) {
      waiting.complete.cancel();
      waiting.outcome.accept(acknowledged);
    }
  }
}
