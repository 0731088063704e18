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
  private record Waiting(Timer end, Consumer<Boolean> outcome) {}

  private static final long NUMBERS = 0xFFFF_FFFFL;

  private final EventLoop loop;
  private final Map<Long, Waiting> byNumber = new HashMap<>();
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
    last = last + 1 & NUMBERS;
    long number = last;
    byNumber.put(number, new Waiting(loop.schedule(timeout, () -> end(number, false)), outcome));
    return number;
  }

  void answered(long number) {
    end(number, true);
  }

  private void end(long number, boolean answered) {
    Waiting waiting = byNumber.remove(number);
    if (waiting != null) {
      waiting.end.cancel();
      waiting.outcome.accept(answered);
    }
  }
}
