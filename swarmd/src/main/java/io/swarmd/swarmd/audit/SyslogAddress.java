package io.swarmd.swarmd.audit;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;

/**
 * Where the audit log is sent.
 *
 * @param scheme {@code udp}, {@code tcp} or {@code unix}
 * @param hostOrPath a host, or the path of a socket
 * @param sender this machine's name in the messages
 */
public record SyslogAddress(String scheme, String hostOrPath, int port, String sender) {

  private static final int DEFAULT_PORT = 514;
  private static final int MAX_PATH_BYTES = 107;

  /** @throws IllegalArgumentException with a sentence for the user */
  public static SyslogAddress parse(String text, String sender) {
    if (text.startsWith("unix:///")) {
      String path = text.substring("unix://".length());
      if (path.getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
        throw new IllegalArgumentException("the path of a socket has " + MAX_PATH_BYTES + " bytes at most");
      }
      return new SyslogAddress("unix", path, 0, sender);
    }
    String expected = "'" + text + "' is not udp://HOST[:PORT], tcp://HOST[:PORT] or unix:///PATH";
    try {
      URI uri = new URI(text);
      if (!text.matches("(udp|tcp)://[^/?#@]+/?") || uri.getHost() == null || uri.getPort() == 0 || uri.getPort() > 65535) {
        throw new IllegalArgumentException(expected);
      }
      return new SyslogAddress(uri.getScheme(), uri.getHost(), uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort(), sender);
    } catch (URISyntaxException malformed) {
      throw new IllegalArgumentException(expected, malformed);
    }
  }

  @Override
  public String toString() {
    return scheme + "://" + hostOrPath + (port == 0 ? "" : ":" + port);
  }
}
