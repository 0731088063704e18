package io.swarmd.dockerapi.local;

import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.EngineHeader;
import io.swarmd.model.engine.RequestHead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;

/**
 * One request to the Engine and its response, on a connection of its own. One thread may write while another reads; closing it
 * unblocks both.
 */
final class EngineExchange implements AutoCloseable {

  private static final int PART_BYTES = 32 << 10;
  private static final int HEAD_MOST_BYTES = 64 << 10;
  private static final String ENDED = "it ended within its answer";

  private final EngineConnection line;
  private final ResponseReader answered = new ResponseReader();
  private final HttpParser parser = new HttpParser(answered, HEAD_MOST_BYTES);
  private final ByteBuffer arrived = ByteBuffer.allocate(PART_BYTES).flip();

  EngineExchange(SocketChannel channel) {
    this(new SocketConnection(channel));
  }

  EngineExchange(EngineConnection line) {
    this.line = line;
  }

  /** Collects the parts of the response. */
  private static final class ResponseReader implements HttpParser.ResponseHandler {

    private final HttpFields.Mutable headers = HttpFields.build();
    private int status;
    private boolean headIsRead;
    private boolean isWhole;
    private String fault = "";
    private ByteBuffer part = ByteBuffer.allocate(0);

    @Override
    public void startResponse(HttpVersion version, int status, String reason) {
      this.status = status;
    }

    @Override
    public void parsedHeader(HttpField field) {
      headers.add(field);
    }

    /** Lets the parser continue with the body; it would not report later that there is none. */
    @Override
    public boolean headerComplete() {
      headIsRead = true;
      return false;
    }

    @Override
    public boolean content(ByteBuffer content) {
      part = content;
      return true;
    }

    @Override
    public boolean contentComplete() {
      return false;
    }

    @Override
    public boolean messageComplete() {
      isWhole = true;
      return true;
    }

    @Override
    public void earlyEOF() {
      fault = ENDED;
    }

    @Override
    public void badMessage(HttpException failure) {
      fault = "its answer is no HTTP: " + failure.getReason();
    }
  }

  /** Sends the request without its body. */
  void ask(String method, String target, Iterable<HttpField> headers) throws IOException {
    parser.setHeadResponse(method.equals("HEAD"));
    EngineCall.Builder call = EngineCall.newBuilder().setMethod(method).setTarget(target);
    headers.forEach(field -> call.addHeaders(EngineHeader.newBuilder().setName(field.getName())
        .setValue(Objects.requireNonNullElse(field.getValue(), ""))));
    line.begin(call.build());
  }

  /** Sends a body as it arrives. */
  void send(InputStream body, boolean chunked) throws IOException {
    byte[] part = new byte[PART_BYTES];
    for (int length = body.read(part); length >= 0; length = body.read(part)) {
      if (chunked) {
        write(ascii(Integer.toHexString(length) + "\r\n"));
      }
      write(ByteBuffer.wrap(part, 0, length));
      if (chunked) {
        write(ascii("\r\n"));
      }
    }
    if (chunked) {
      write(ascii("0\r\n\r\n"));
    }
  }

  private static ByteBuffer ascii(String text) {
    return StandardCharsets.US_ASCII.encode(text);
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
    while (!answered.headIsRead) {
      advance();
    }
    return answered.status;
  }

  /** Returns the headers; {@link #status} has to be called first. */
  HttpFields headers() {
    return answered.headers;
  }

  /** Reads more of the response's body, blocking until there is some; empty at its end. */
  ByteBuffer next() throws IOException {
    while (!answered.part.hasRemaining() && !answered.isWhole) {
      advance();
    }
    return answered.part;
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
    boolean isOver = !arrived.hasRemaining() && !fill();
    if (isOver) {
      parser.atEOF();
    }
    parser.parseNext(arrived);
    if (!answered.fault.isEmpty() || isOver && !answered.isWhole) {
      throw new IOException(answered.fault.isEmpty() ? ENDED : answered.fault);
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
      write(RequestHead.of(call));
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
