package io.swarmd.model.route;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.text.VisibleText;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The options of a route that release 0.4 does not have (docs/reference/routes.md, 1.1). Pure.
 *
 * @param allowed the subnets that may use the host; empty for all
 * @param hashedUsers lines {@code NAME:HASH} from Traefik's labels. The label {@code swarmd.route} names a secret instead.
 */
public record RouteOptions(boolean hsts, boolean log, boolean compress, List<Header> requestHeaders, List<Header> responseHeaders,
    List<String> allowed, List<String> hashedUsers) {

  public static final RouteOptions NONE = new RouteOptions(false, false, false, List.of(), List.of(), List.of(), List.of());

  static final String HSTS = "hsts";
  static final String LOG = "log";
  static final String COMPRESS = "compress";
  static final String ALLOW = "allow=";
  static final String REQUEST_HEADER = "request-header=";
  static final String RESPONSE_HEADER = "response-header=";

  /** For each direction. HAProxy reserves this room in every message. */
  private static final int MAX_HEADER_BYTES = 4096;
  private static final int MAX_HEADERS = 20;
  private static final int MAX_ALLOWED = 100;

  /** @throws IllegalArgumentException with a sentence for users */
  public RouteOptions {
    requestHeaders = checked(REQUEST_HEADER, requestHeaders);
    responseHeaders = checked(RESPONSE_HEADER, responseHeaders);
    Route.require(allowed.size() <= MAX_ALLOWED, ALLOW + " may have at most " + MAX_ALLOWED + " subnets, not " + allowed.size());
    allowed = allowed.stream().map(RouteOptions::subnet).distinct().toList();
    hashedUsers = List.copyOf(hashedUsers);
  }

  /** @param values by option, as it is written up to its value */
  static RouteOptions parse(Map<String, List<String>> values) {
    return new RouteOptions(values.containsKey(HSTS), values.containsKey(LOG), values.containsKey(COMPRESS),
        values.getOrDefault(REQUEST_HEADER, List.of()).stream().map(Header::parse).toList(),
        values.getOrDefault(RESPONSE_HEADER, List.of()).stream().map(Header::parse).toList(),
        values.getOrDefault(ALLOW, List.of()), List.of());
  }

  private static List<Header> checked(String option, List<Header> headers) {
    Route.require(headers.size() <= MAX_HEADERS, option + " may have at most " + MAX_HEADERS + " headers, not " + headers.size());
    int bytes = headers.stream().mapToInt(header -> header.toString().length()).sum();
    Route.require(bytes <= MAX_HEADER_BYTES, option + " may have at most " + MAX_HEADER_BYTES + " bytes in all, not " + bytes);
    Set<String> names = new HashSet<>();
    for (Header header : headers) {
      Route.require(names.add(header.name().toLowerCase(Locale.ROOT)), option + header.name() + " is listed twice");
    }
    return List.copyOf(headers);
  }

  private static String subnet(String text) {
    return Subnet.parse(text).or(() -> IpAddress.parse(text).map(address -> new Subnet(address, address.isIpv4() ? 32 : 128)))
        .orElseThrow(() -> new IllegalArgumentException(
            ALLOW + " has '" + VisibleText.value(text) + "', which is not an address or subnet")).toString();
  }

  /** In label syntax; empty for an option that is off. */
  Stream<String> words() {
    return Stream.of(Stream.of(hsts ? HSTS : "", log ? LOG : "", compress ? COMPRESS : ""), allowed.stream().map(ALLOW::concat),
        words(REQUEST_HEADER, requestHeaders), words(RESPONSE_HEADER, responseHeaders)).flatMap(words -> words);
  }

  private static Stream<String> words(String option, List<Header> headers) {
    return headers.stream().map(header -> option + RouteWords.quote(header.toString()));
  }
}
