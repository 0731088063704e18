package io.swarmd.network;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.Network;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Pings a task continuously and measures outages. */
final class Pings implements AutoCloseable {

  private static final int PAUSE_MILLIS = 20;

  private final DatagramChannel channel;
  private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
  private long questions;
  private long replies;
  private long lastNanos = System.nanoTime();
  private long longestNanos;
  private int unanswered;
  private int mostUnanswered;

  Pings(NetworkNamespace from, Network network, int host) {
    channel = from.datagram(new InetSocketAddress("0.0.0.0", 0));
    InetSocketAddress to = new InetSocketAddress(TunnelMachines.address(network, host), 80);
    sender.scheduleWithFixedDelay(() -> send(to), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    Thread.ofPlatform().daemon().start(this::receive);
  }

  private void send(InetSocketAddress to) {
    recordSent();
    try {
      channel.send(ByteBuffer.allocate(1), to);
    } catch (IOException refused) {
      return; // The kernel may report a missing route. The next datagram retries.
    }
  }

  private void receive() {
    ByteBuffer answer = ByteBuffer.allocate(100);
    while (channel.isOpen()) {
      try {
        channel.receive(answer.clear());
        recordReply();
      } catch (IOException refused) {
        Thread.onSpinWait();
      }
    }
  }

  private synchronized void recordSent() {
    questions++;
    mostUnanswered = Math.max(mostUnanswered, unanswered++);
  }

  private synchronized void recordReply() {
    unanswered = 0;
    replies++;
    longestNanos = longestNanos();
    lastNanos = System.nanoTime();
  }

  private long longestNanos() {
    return Math.max(longestNanos, System.nanoTime() - lastNanos);
  }

  /** Returns the number of replies since the start. */
  synchronized long replies() {
    return replies;
  }

  /** Returns the longest time without an answer until now. */
  synchronized Duration longestSilence() {
    return Duration.ofNanos(longestNanos());
  }

  /** The same, but counted in datagrams sent. Time in which a busy machine did not run this process does not count. */
  synchronized Duration longestUnanswered() {
    return Duration.ofMillis(PAUSE_MILLIS).multipliedBy(mostUnanswered);
  }

  /** Like {@link #longestUnanswered}, but datagrams whose answers came late do not count. */
  synchronized Duration longestLoss() {
    return Duration.ofMillis(PAUSE_MILLIS).multipliedBy(Math.min(mostUnanswered, questions - replies));
  }

  /** Stops sending, but still receives replies. */
  void stopSending() {
    sender.shutdown();
  }

  /** Measures from now on. */
  synchronized void begin() {
    questions = 0;
    replies = 0;
    longestNanos = 0;
    unanswered = 0;
    mostUnanswered = 0;
    lastNanos = System.nanoTime();
  }

  /** Waits for this many more replies. */
  void awaitMore(int count) {
    long enough = replies() + count;
    await().atMost(Duration.ofMinutes(2)).until(() -> replies() >= enough);
  }

  @Override
  public void close() throws IOException {
    sender.shutdownNow();
    channel.close();
  }
}
