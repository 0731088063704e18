package io.swarmd.images;

import io.swarmd.http.HttpHead;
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
 * plain HTTP only after a clear response.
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
   * @param isHead whether this is a HEAD request
   * @param login as sent, in base64
   * @param offset of the first requested byte
   */
  record Request(boolean isHead, String path, Optional<String> login, long offset) {}

  /** Waits for a request; empty when the connection ends. */
  Optional<Request> next() throws IOException {
    if (input.peek() == TLS) {
      output.write(HttpHead.response("400 Bad Request").with("Connection", "close").encode());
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

  private static HttpHead response(String status, String contentType) {
    return HttpHead.response(status).with("Docker-Distribution-Api-Version", "registry/2.0").with("Content-Type", contentType);
  }

  void respond(String contentType, String text) throws IOException {
    send(response("200 OK", contentType), text);
  }

  private void send(HttpHead response, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.US_ASCII);
    output.write(head ? response.with("Content-Length", body.length).encode() : response.encode(body));
  }

  void reject(String status, String code, String message) throws IOException {
    String text = "{\"errors\":[{\"code\":\"" + code + "\",\"message\":\"" + message.replaceAll("[\"\\\\]", "") + "\"}]}";
    HttpHead response = response(status, "application/json");
    send(status.startsWith("401") ? response.with("WWW-Authenticate", "Basic realm=\"swarmd\"") : response, text);
  }

  /**
   * Sends a blob from an offset on.
   *
   * @param bytes begin at the offset
   * @throws IOException if they end early; the connection is of no use then
   */
  void respond(Blob blob, long offset, InputStream bytes) throws IOException {
    long length = blob.size() - offset;
    if (length < 0) {
      reject("416 Range Not Satisfiable", "SIZE_INVALID", "the blob is shorter");
      return;
    }
    HttpHead response = response(offset == 0 ? "200 OK" : "206 Partial Content", blob.mediaType())
        .with("Content-Length", length).with("Docker-Content-Digest", blob.digest()).with("Accept-Ranges", "bytes");
    if (offset > 0) {
      response.with("Content-Range", "bytes " + offset + "-" + (blob.size() - 1) + "/" + blob.size());
    }
    output.write(response.encode());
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
