package io.swarmd.swarmctl.connection;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The start of an HTTP/2 connection: both sides send their settings. A server that expects TLS closes the connection instead. */
final class Http2Preface {

  private static final long RESPONSE_TIMEOUT_MILLIS = 1000;
  /**
   * The preface and settings: no header table, no server push, the largest window per stream, and the largest for the connection.
   */
  private static final byte[] TEXT = ("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
      + "\0\0\22\4\0\0\0\0\0" + "\0\1\0\0\0\0" + "\0\2\0\0\0\0" + "\0\4\177\377\377\377"
      + "\0\0\4\10\0\0\0\0\0" + "\177\376\377\377").getBytes(StandardCharsets.ISO_8859_1);
  /** The first byte of the server's settings, part of their length; a TLS alert begins with 0x15. */
  private static final byte SETTINGS = 0;

  /**
   * A connection on which the client's preface was sent.
   *
   * @param received the server's bytes that were already read from the socket
   */
  record Connection(SocketChannel socket, InputStream received) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private Http2Preface() {}

  /** Connects to a server that is known to need no TLS. Does not wait for its settings: only the call's deadline limits that. */
  static Connection send(UnixDomainSocketAddress address) throws IOException {
    SocketChannel socket = SocketChannel.open(address);
    try {
      socket.write(ByteBuffer.wrap(TEXT));
    } catch (IOException closed) {
      socket.close();
      throw closed;
    }
    return new Connection(socket, InputStream.nullInputStream());
  }

  /**
   * Opens an HTTP/2 connection without TLS, and reads the first byte of the server's settings; empty when the server does not
   * support it, or is slow to answer. TLS works in both cases.
   *
   * @throws IOException when the socket cannot be opened
   */
  static Optional<Connection> exchange(UnixDomainSocketAddress address) throws IOException {
    SocketChannel socket = SocketChannel.open(address);
    if (hasResponse(socket)) {
      socket.configureBlocking(true);
      return Optional.of(new Connection(socket, new ByteArrayInputStream(new byte[] {SETTINGS})));
    }
    socket.close();
    return Optional.empty();
  }

  private static boolean hasResponse(SocketChannel socket) throws IOException {
    ByteBuffer first = ByteBuffer.allocate(1);
    try (Selector answer = Selector.open()) {
      socket.configureBlocking(false);
      socket.register(answer, SelectionKey.OP_READ);
      socket.write(ByteBuffer.wrap(TEXT));
      return answer.select(RESPONSE_TIMEOUT_MILLIS) > 0 && socket.read(first) > 0 && first.get(0) == SETTINGS;
    } catch (IOException closed) {
      return false;
    }
  }
}
