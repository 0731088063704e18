package io.swarmd.images;

import io.swarmd.http.HttpMessages;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves one connection of a pulling Engine: sequential HTTP requests without bodies. Engines try TLS first, and fall back to
 * plain HTTP only after a clear answer.
 */
final class RegistryConnection {

  private static final int TLS = 0x16;
  private static final int BUFFER = 1 << 17;
  private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-\\d*");
  private static final String BASIC = "basic ";

  private final HttpMessages input;
  private final OutputStream output;
  private boolean head;

  RegistryConnection(InputStream input, OutputStream output) {
    this.input = HttpMessages.requests(input);
    this.output = output;
  }

  /**
   * A request.
   *
   * @param isHead whether only the headers of the answer are wanted
   * @param login as it was sent, in base64
   * @param offset of the first byte wanted
   */
  record Request(boolean isHead, String path, Optional<String> login, long offset) {}

  /** Waits for a request; empty when the connection ends. */
  Optional<Request> next() throws IOException {
    if (input.peek() == TLS) {
      output.write("HTTP/1.0 400 Bad Request\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      return Optional.empty();
    }
    Optional<HttpMessages.Message> next = input.next();
    if (next.isEmpty()) {
      return Optional.empty();
    }
    HttpMessages.Message request = next.get();
    head = request.method().equals("HEAD");
    if (!head && !request.method().equals("GET")) {
      throw new IOException("not a pull: " + request.method());
    }
    Optional<String> login = request.header("Authorization").filter(value -> value.toLowerCase(Locale.ROOT).startsWith(BASIC))
        .map(value -> value.substring(BASIC.length()).strip());
    long offset = request.header("Range").map(RANGE::matcher).filter(Matcher::matches)
        .map(range -> Long.parseLong(range.group(1))).orElse(0L);
    return Optional.of(new Request(head, request.target().split("\\?", 2)[0], login, offset));
  }

  private void send(String status, String headers) throws IOException {
    output.write(("HTTP/1.1 " + status + "\r\nDocker-Distribution-Api-Version: registry/2.0\r\n" + headers + "\r\n")
        .getBytes(StandardCharsets.US_ASCII));
  }

  void answer(String contentType, String text) throws IOException {
    send("200 OK", "Content-Type: " + contentType + "\r\nContent-Length: " + text.length() + "\r\n");
    body(text);
  }

  private void body(String text) throws IOException {
    if (!head) {
      output.write(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  void refuse(String status, String code, String message) throws IOException {
    String text = "{\"errors\":[{\"code\":\"" + code + "\",\"message\":\"" + message.replaceAll("[\"\\\\]", "") + "\"}]}";
    send(status, (status.startsWith("401") ? "WWW-Authenticate: Basic realm=\"swarmd\"\r\n" : "")
        + "Content-Type: application/json\r\nContent-Length: " + text.length() + "\r\n");
    body(text);
  }

  /**
   * Sends a blob from an offset on.
   *
   * @param bytes begin at the offset
   * @throws IOException if they end early; the connection is of no use then
   */
  void answer(Blob blob, long offset, InputStream bytes) throws IOException {
    long length = blob.size() - offset;
    if (length < 0) {
      refuse("416 Range Not Satisfiable", "SIZE_INVALID", "the blob is shorter");
      return;
    }
    send(offset == 0 ? "200 OK" : "206 Partial Content",
        (offset == 0 ? "" : "Content-Range: bytes " + offset + "-" + (blob.size() - 1) + "/" + blob.size() + "\r\n")
            + "Content-Type: " + blob.mediaType() + "\r\nContent-Length: " + length + "\r\nDocker-Content-Digest: "
            + blob.digest() + "\r\nAccept-Ranges: bytes\r\n");
    if (head) {
      return;
    }
    byte[] buffer = new byte[BUFFER];
    long sent = 0;
    for (int taken = bytes.read(buffer); taken >= 0; taken = bytes.read(buffer)) {
      output.write(buffer, 0, taken);
      sent += taken;
    }
    if (sent != length) {
      throw new EOFException("a blob ended after " + sent + " of " + length + " bytes");
    }
  }
}
