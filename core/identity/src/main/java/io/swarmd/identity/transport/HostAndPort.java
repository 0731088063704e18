package io.swarmd.identity.transport;

import io.swarmd.identity.IdentityException;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.VisibleText;
import java.util.regex.Pattern;

/** An address of a node's remote API: a name or IP address and a port; IPv6 in brackets. */
public record HostAndPort(String host, int port) {

  private static final int MAXIMUM_PORT = 65_535;
  private static final Pattern BLANK = Pattern.compile("[\\p{Z}\\p{C}]");

  /**
   * Parses {@code host:port} as a user pasted it.
   *
   * @throws IdentityException naming the invalid text
   */
  public static HostAndPort parse(String pasted) {
    String text = PastedText.trimmed(pasted);
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? "" : text.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    if (host.isEmpty() || (host.contains(":") && !bracketed) || BLANK.matcher(text).find()) {
      throw invalid(text, "expected host:port");
    }
    try {
      int port = Integer.parseInt(text.substring(colon + 1));
      if (port < 0 || port > MAXIMUM_PORT) {
        throw invalid(text, "a port is between 0 and " + MAXIMUM_PORT);
      }
      return new HostAndPort(bracketed ? host.substring(1, host.length() - 1) : host, port);
    } catch (NumberFormatException notANumber) {
      throw invalid(text, "expected host:port");
    }
  }

  private static IdentityException invalid(String text, String why) {
    return new IdentityException("invalid address " + VisibleText.value(text) + ": " + why);
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
