package io.swarmd.bench.dataplane;

import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** A task that answers a single byte with one byte, and otherwise reads everything until the end. */
final class Server implements AutoCloseable {

  static final int PORT = 8000;

  private static final int CONCURRENCY = 4;
  private static final int BUFFER_BYTES = 1 << 18;

  private final ServerSocketChannel listening;

  Server(NetworkNamespace namespace) {
    listening = namespace.listen(new InetSocketAddress("0.0.0.0", PORT));
    for (int thread = 0; thread < CONCURRENCY; thread++) {
      Thread.ofPlatform().daemon().start(this::serve);
    }
  }

  private void serve() {
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    while (listening.isOpen()) {
      try (SocketChannel client = listening.accept()) {
        if (client.read(buffer.clear()) == 1) {
          client.write(buffer.flip());
        } else {
          while (client.read(buffer.clear()) >= 0) { }
        }
      } catch (IOException gone) {
        // Only this client is affected. The loop ends when the server is closed.
      }
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }
}
