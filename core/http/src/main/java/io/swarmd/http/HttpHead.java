package io.swarmd.http;

import io.swarmd.api.v1.EngineCall;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Builds the start line and headers of a message, for sockets that no HTTP library can own. */
public final class HttpHead {

  private static final String CRLF = "\r\n";

  private final StringBuilder text = new StringBuilder();

  private HttpHead() {}

  public static HttpHead request(String method, String target) {
    return new HttpHead().line(method + " " + target + " HTTP/1.1");
  }

  public static HttpHead request(EngineCall call) {
    HttpHead head = request(call.getMethod(), call.getTarget());
    call.getHeadersList().forEach(header -> head.with(header.getName(), header.getValue()));
    return head;
  }

  /** A GET in HTTP/1.0, whose response is not chunked. */
  public static HttpHead simpleGet(String target) {
    return new HttpHead().line("GET " + target + " HTTP/1.0");
  }

  /** @param status code and text, such as {@code 200 OK} */
  public static HttpHead response(String status) {
    return new HttpHead().line("HTTP/1.1 " + status);
  }

  public HttpHead with(String name, Object value) {
    return line(name + ": " + value);
  }

  private HttpHead line(String line) {
    if (line.contains("\r") || line.contains("\n")) {
      throw new IllegalArgumentException("an HTTP target or header must not contain a line break");
    }
    text.append(line).append(CRLF);
    return this;
  }

  public byte[] encode() {
    return (text + CRLF).getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Adds {@code Content-Length}, and returns the whole message. */
  public byte[] encode(byte[] body) {
    byte[] head = with("Content-Length", body.length).encode();
    return ByteBuffer.allocate(head.length + body.length).put(head).put(body).array();
  }

  /** Encodes one chunk of a chunked body. An empty chunk ends the body. */
  public static byte[] chunk(byte[] bytes, int length) {
    byte[] size = (Integer.toHexString(length) + CRLF).getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(size.length + length + CRLF.length()).put(size).put(bytes, 0, length)
        .put(CRLF.getBytes(StandardCharsets.US_ASCII)).array();
  }
}
