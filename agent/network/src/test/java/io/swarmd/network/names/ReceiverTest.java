package io.swarmd.network.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReceiverTest {

  private static final int FLOOD = 100;

  private final Receiver receiver = new Receiver();
  private final List<String> turns = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    receiver.close();
  }

  private static DatagramChannel open() throws IOException {
    return DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  /** Records each packet with the name of its socket. */
  private Receiver.Handler recording(String name, DatagramChannel channel) {
    return () -> {
      if (channel.receive(ByteBuffer.allocate(1)) != null) {
        turns.add(name);
      }
    };
  }

  @Test
  @Tag("containers-21")
  void floodedSocketDoesNotStarveOthers() throws Exception {
    CompletableFuture<Void> busy = new CompletableFuture<>();
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> answered = new CompletableFuture<>();
    try (DatagramChannel first = open(); DatagramChannel flooded = open(); DatagramChannel other = open();
        DatagramChannel client = DatagramChannel.open()) {
      receiver.add(first, SelectionKey.OP_READ, () -> {
        first.receive(ByteBuffer.allocate(1));
        busy.complete(null);
        asked.join();
      });
      receiver.add(flooded, SelectionKey.OP_READ, recording("flooded", flooded));
      receiver.add(other, SelectionKey.OP_READ, () -> {
        recording("other", other).take();
        answered.complete(null);
      });
      client.send(ByteBuffer.allocate(1), first.getLocalAddress());
      busy.join();
      for (int packet = 0; packet < FLOOD; packet++) {
        client.send(ByteBuffer.allocate(1), flooded.getLocalAddress());
      }
      client.send(ByteBuffer.allocate(1), other.getLocalAddress());
      asked.complete(null);
      answered.join();

      assertThat(turns.indexOf("other")).as("one turn of the flooded socket before it, perhaps two").isLessThanOrEqualTo(2);
    }
  }
}
