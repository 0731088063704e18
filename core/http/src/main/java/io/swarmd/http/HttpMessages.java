package io.swarmd.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.util.BufferUtil;

/** Parses an Engine's small HTTP messages from a socket that no HTTP library can own. Not thread-safe. */
public final class HttpMessages {

  private static final int MAX_BODY_BYTES = 1 << 20;

  /**
   * @param method empty in a response
   * @param status 0 in a request
   */
  public record Message(String method, String target, int status, HttpFields headers, ByteBuffer body) {

    public Optional<String> header(String name) {
      return Optional.ofNullable(headers.get(name));
    }
  }

  private final InputStream input;
  private final boolean areRequests;
  private final ByteBuffer arrived = ByteBuffer.allocate(8 << 10).flip();

  private HttpMessages(InputStream input, boolean areRequests) {
    this.input = input;
    this.areRequests = areRequests;
  }

  public static HttpMessages requests(InputStream input) {
    return new HttpMessages(input, true);
  }

  public static HttpMessages responses(InputStream input) {
    return new HttpMessages(input, false);
  }

  /** Waits for the first byte of the next message; negative when the connection ends. */
  public int peek() throws IOException {
    return arrived.hasRemaining() || fill() ? Byte.toUnsignedInt(arrived.get(arrived.position())) : -1;
  }

  /** Waits for a message; empty when the connection ends before one. */
  public Optional<Message> next() throws IOException {
    if (peek() < 0) {
      return Optional.empty();
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    MessageParser message = new MessageParser(areRequests, MessageParser.ENGINES, content -> {
      body.writeBytes(BufferUtil.toArray(content));
      return false;
    });
    while (!message.isComplete()) {
      if (arrived.hasRemaining() || fill()) {
        message.parse(arrived);
      } else {
        message.endInput();
      }
      if (Math.max(message.parser.getContentLength(), body.size()) > MAX_BODY_BYTES) {
        throw new IOException("a message of more than " + MAX_BODY_BYTES + " bytes");
      }
    }
    return Optional.of(
        new Message(message.method, message.target, message.status(), message.headers(), ByteBuffer.wrap(body.toByteArray())));
  }

  private boolean fill() throws IOException {
    int length = input.read(arrived.array());
    arrived.clear().limit(Math.max(length, 0));
    return length > 0;
  }
}
