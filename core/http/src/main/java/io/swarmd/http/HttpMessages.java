package io.swarmd.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;

/** Parses an Engine's small HTTP messages from a socket that no HTTP library can own. Not thread-safe. */
public final class HttpMessages {

  private static final int MOST_HEAD_BYTES = 64 << 10;
  private static final int MOST_BODY_BYTES = 1 << 20;
  /** Engines up to 20.10 leave the host empty. */
  private static final HttpCompliance RULES = HttpCompliance.RFC7230.with("engines", HttpCompliance.Violation.UNSAFE_HOST_HEADER);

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
    Parts parts = new Parts();
    HttpParser parser = areRequests ? new HttpParser((HttpParser.RequestHandler) parts, MOST_HEAD_BYTES, RULES)
        : new HttpParser((HttpParser.ResponseHandler) parts, MOST_HEAD_BYTES, RULES);
    while (!parts.isWhole) {
      boolean isOver = !arrived.hasRemaining() && !fill();
      if (isOver && !parts.hasHead) {
        throw new IOException("a message ended too early");
      }
      if (isOver) {
        parser.atEOF();
      }
      parser.parseNext(arrived);
      if (Math.max(parser.getContentLength(), parts.body.size()) > MOST_BODY_BYTES) {
        throw new IOException("a message of more than " + MOST_BODY_BYTES + " bytes");
      }
      if (!parts.fault.isEmpty() || (isOver && !parts.isWhole)) {
        throw new IOException(parts.fault.isEmpty() ? "a message ended too early" : parts.fault);
      }
    }
    return Optional.of(
        new Message(parts.method, parts.target, parts.status, parts.headers, ByteBuffer.wrap(parts.body.toByteArray())));
  }

  private boolean fill() throws IOException {
    int length = input.read(arrived.array());
    arrived.clear().limit(Math.max(length, 0));
    return length > 0;
  }

  private static final class Parts implements HttpParser.RequestHandler, HttpParser.ResponseHandler {

    private final HttpFields.Mutable headers = HttpFields.build();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private String method = "";
    private String target = "";
    private int status;
    private boolean hasHead;
    private boolean isWhole;
    private String fault = "";

    @Override
    public void startRequest(String name, String uri, HttpVersion version) {
      method = name;
      target = uri;
    }

    @Override
    public void startResponse(HttpVersion version, int code, String reason) {
      status = code;
    }

    @Override
    public void parsedHeader(HttpField field) {
      headers.add(field);
    }

    @Override
    public boolean headerComplete() {
      hasHead = true;
      return false;
    }

    @Override
    public boolean content(ByteBuffer content) {
      byte[] bytes = new byte[content.remaining()];
      content.get(bytes);
      body.writeBytes(bytes);
      return false;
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
      fault = "a message ended too early";
    }

    @Override
    public void badMessage(HttpException failure) {
      fault = "a message is no HTTP: " + failure.getReason();
    }
  }
}
