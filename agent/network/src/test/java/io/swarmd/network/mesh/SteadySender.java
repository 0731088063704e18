package io.swarmd.network.mesh;

import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends datagrams from one port without a pause, like programs that send logs or metrics. */
final class SteadySender implements AutoCloseable {

  private static final int PAUSE_MILLIS = 50;

  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final DatagramChannel channel;
  private final InetSocketAddress target;
  private volatile String lastResponse = "";
  private final AtomicInteger sent = new AtomicInteger();

  SteadySender(NetworkNamespace from, String address, int port) throws IOException {
    this.channel = from.datagram(new InetSocketAddress(address.contains(":") ? "::" : "0.0.0.0", 0));
    this.channel.configureBlocking(false);
    this.target = new InetSocketAddress(address, port);
    clock.scheduleAtFixedRate(this::send, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void send() {
    try {
      ByteBuffer answer = ByteBuffer.allocate(100);
      while (channel.receive(answer.clear()) != null) {
        lastResponse = StandardCharsets.UTF_8.decode(answer.flip()).toString();
      }
      channel.send(ByteBuffer.wrap(new byte[] {1}), target);
    } catch (IOException refused) {
      lastResponse = refused.getMessage();
    }
    sent.incrementAndGet();
  }

  /** Waits until more datagrams have been sent. */
  void awaitMore() {
    int before = sent.get();
    Waits.await().until(() -> sent.get() > before + 2);
  }

  String lastResponse() {
    return lastResponse;
  }

  @Override
  public String toString() {
    return "sender to " + target;
  }

  @Override
  public void close() throws IOException {
    clock.shutdownNow();
    channel.close();
  }
}
