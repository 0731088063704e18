package io.swarmd.agent.access;

import io.swarmd.http.Closeables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.OptionalInt;

/** A connection to a task over a socket. */
public record SocketConnection(SocketChannel socket) implements TaskConnection {

  private static final int CHUNK_BYTES = 32 << 10;

  @Override
  public void write(byte[] bytes) throws IOException {
    for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
      socket.write(rest);
    }
  }

  @Override
  public void endInput() throws IOException {
    socket.shutdownOutput();
  }

  @Override
  public OptionalInt listen(Listener listener) throws IOException {
    ByteBuffer part = ByteBuffer.allocate(CHUNK_BYTES);
    while (socket.read(part) >= 0) {
      listener.output(part.array(), part.position());
      part.clear();
    }
    return OptionalInt.empty();
  }

  @Override
  public void close() {
    Closeables.closeQuietly(socket);
  }
}
