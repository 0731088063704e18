package io.swarmd.dockerapi.local;

import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.EngineHeader;
import io.swarmd.http.HttpHead;
import io.swarmd.http.MessageParser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;

/**
 * One request to the Engine and its response, on a connection of its own. One thread may write while another reads; closing it
 * unblocks both.
 */
final class EngineExchange implements AutoCloseable {

  private static final int PART_BYTES = 32 << 10;

  private final EngineConnection line;
  private final ByteBuffer arrived = ByteBuffer.allocate(PART_BYTES).flip();
  private ByteBuffer content = ByteBuffer.allocate(0);
  /** Set by {@link #ask}. */
  private MessageParser response;

  EngineExchange(SocketChannel channel) {
    this(new SocketConnection(channel));
  }

  EngineExchange(EngineConnection line) {
    this.line = line;
  }

  /** Sends the request without its body. */
  void ask(String method, String target, Iterable<HttpField> headers) throws IOException {
    response = MessageParser.responseTo(method, MessageParser.ENGINES, part -> {
      content = part;
      return true;
    });
    EngineCall.Builder call = EngineCall.newBuilder().setMethod(method).setTarget(target);
    headers.forEach(field -> call.addHeaders(EngineHeader.newBuilder().setName(field.getName())
        .setValue(Objects.requireNonNullElse(field.getValue(), ""))));
    line.begin(call.build());
  }

  /** Sends a body as it arrives. */
  void send(InputStream body, boolean chunked) throws IOException {
    byte[] part = new byte[PART_BYTES];
    for (int length = body.read(part); length >= 0; length = body.read(part)) {
      write(chunked ? ByteBuffer.wrap(HttpHead.chunk(part, length)) : ByteBuffer.wrap(part, 0, length));
    }
    if (chunked) {
      write(ByteBuffer.wrap(HttpHead.chunk(part, 0)));
    }
  }

  void write(ByteBuffer bytes) throws IOException {
    line.write(bytes);
  }

  /** Ends the request's body; the Engine may continue to answer. */
  void endOutput() {
    line.endOutput();
  }

  /** Reads status and headers, blocking until they arrive. */
  int status() throws IOException {
    while (!response.hasHead()) {
      advance();
    }
    return response.status();
  }

  /** Returns the headers; {@link #status} has to be called first. */
  HttpFields headers() {
    return response.headers();
  }

  /** Reads more of the response's body, blocking until there is some; empty at its end. */
  ByteBuffer next() throws IOException {
    while (!content.hasRemaining() && !response.isComplete()) {
      advance();
    }
    return content;
  }

  /** Returns the rest of the response's body. */
  InputStream body() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        ByteBuffer part = next();
        return part.hasRemaining() ? Byte.toUnsignedInt(part.get()) : -1;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer part = next();
        int count = Math.min(part.remaining(), length);
        part.get(bytes, offset, count);
        return count == 0 && length > 0 ? -1 : count;
      }
    };
  }

  /** Reads more bytes after the protocol was upgraded, blocking until there are some; empty at the end. */
  ByteBuffer nextRaw() throws IOException {
    if (!arrived.hasRemaining()) {
      fill();
    }
    return arrived;
  }

  private void advance() throws IOException {
    if (arrived.hasRemaining() || fill()) {
      response.parse(arrived);
    } else {
      response.endInput();
    }
  }

  private boolean fill() throws IOException {
    arrived.clear();
    int length = line.read(arrived);
    arrived.flip();
    return length >= 0;
  }

  @Override
  public void close() {
    line.close();
  }

  /** A connection to this node's Engine. */
  private record SocketConnection(SocketChannel channel) implements EngineConnection {

    @Override
    public void begin(EngineCall call) throws IOException {
      write(ByteBuffer.wrap(HttpHead.request(call).encode()));
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    }

    @Override
    public void endOutput() {
      try {
        channel.shutdownOutput();
      } catch (IOException gone) {
        // The Engine has closed the connection already.
      }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
      return channel.read(into);
    }

    @Override
    public void close() {
      try {
        channel.close();
      } catch (IOException gone) {
        // Nothing is left to do.
      }
    }
  }
}
