package io.swarmd.model.route;

import io.swarmd.api.v1.RouteHeader;
import io.swarmd.model.text.VisibleText;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A header that a proxy sets. Pure.
 *
 * @param value empty removes the header
 */
public record Header(String name, String value) {

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][\\w.-]{0,99}");
  private static final Pattern VALUE = Pattern.compile("[ -~]*+");

  /** With another value, the proxy and its peer would disagree about where a message ends. */
  private static final Set<String> FRAMING = Set.of("connection", "content-length", "keep-alive", "proxy-connection", "te",
      "trailer", "transfer-encoding", "upgrade");

  /** @throws IllegalArgumentException with a sentence for users */
  public Header {
    Route.require(NAME.matcher(name).matches(), "'" + VisibleText.value(name) + "' is not a header name");
    Route.require(!FRAMING.contains(name.toLowerCase(Locale.ROOT)),
        "the header " + name + " belongs to the connection and cannot be set");
    value = value.strip();
    Route.require(VALUE.matcher(value).matches(), "the value of the header " + name + " must be one line of printable ASCII");
  }

  /** Parses {@code NAME:VALUE}. */
  static Header parse(String text) {
    String[] parts = text.split(":", 2);
    Route.require(parts.length == 2, "'" + VisibleText.value(text) + "' is not a header: write \"NAME: VALUE\", with the quotes");
    return new Header(parts[0].strip(), parts[1]);
  }

  public RouteHeader toWire() {
    return RouteHeader.newBuilder().setName(name).setValue(value).build();
  }

  @Override
  public String toString() {
    return name + ":" + value;
  }
}
