package io.swarmd.http;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The proxy of {@code HTTPS_PROXY}, and its exceptions in {@code NO_PROXY}. Both are read as docker reads them. */
final class HttpsProxy extends ProxySelector {

  private static final Pattern RANGE = Pattern.compile("(.+)/([0-9]{1,3})");
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");

  private final URI address;
  private final List<String> exceptions;

  private HttpsProxy(URI address, List<String> exceptions) {
    this.address = address;
    this.exceptions = exceptions;
  }

  /** Empty if no proxy is set. */
  static Optional<HttpsProxy> of(Function<String, String> environment) throws IOException {
    String text = variable(environment, "HTTPS_PROXY");
    if (text.isEmpty()) {
      return Optional.empty();
    }
    // The value is never quoted, as it may have a password.
    String errorMessage = "HTTPS_PROXY must be http://HOST:PORT, with USER:PASSWORD@ before the host if the proxy needs them";
    try {
      URI address = new URI(text.contains("://") ? text : "http://" + text);
      if (address.getHost() == null || !address.getScheme().equalsIgnoreCase("http") || address.getPort() > 65_535) {
        throw new IOException(errorMessage);
      }
      return Optional.of(new HttpsProxy(address, Stream.of(variable(environment, "NO_PROXY").toLowerCase(Locale.ROOT).split(","))
          .map(String::strip).filter(entry -> !entry.isEmpty()).toList()));
    } catch (URISyntaxException _) {
      throw new IOException(errorMessage);
    }
  }

  private static String variable(Function<String, String> environment, String name) {
    return Stream.of(name, name.toLowerCase(Locale.ROOT)).map(environment).filter(value -> value != null && !value.isBlank())
        .findFirst().orElse("").strip();
  }

  boolean isFor(URI url) {
    return !OutboundClient.isLoopback(url.getHost()) && exceptions.stream().noneMatch(entry -> matches(entry, url));
  }

  /** The value of the header {@code Proxy-Authorization}. */
  Optional<String> authorization() {
    return OutboundClient.basicAuthorization(address);
  }

  private static boolean matches(String entry, URI url) {
    String host = url.getHost().toLowerCase(Locale.ROOT);
    Matcher range = RANGE.matcher(entry);
    if (range.matches()) {
      return isInRange(host, range.group(1), Integer.parseInt(range.group(2)));
    }
    Matcher withPort = WITH_PORT.matcher(entry);
    if (withPort.matches()) {
      return Integer.parseInt(withPort.group(2)) == (url.getPort() < 0 ? 443 : url.getPort()) && matches(withPort.group(1), url);
    }
    String name = entry.replaceFirst("^\\*\\.", ".");
    return name.equals("*") || host.equals(name) || host.equals("[" + name + "]")
        || host.endsWith(name.startsWith(".") ? name : "." + name);
  }

  private static boolean isInRange(String host, String base, int bits) {
    try {
      byte[] one = InetAddress.ofLiteral(host).getAddress();
      byte[] other = InetAddress.ofLiteral(base).getAddress();
      return one.length == other.length
          && new BigInteger(1, one).xor(new BigInteger(1, other)).bitLength() <= one.length * Byte.SIZE - bits;
    } catch (IllegalArgumentException name) {
      return false;
    }
  }

  private int port() {
    return address.getPort() < 0 ? 80 : address.getPort();
  }

  @Override
  public List<Proxy> select(URI url) {
    return List.of(isFor(url) ? new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(address.getHost(), port()))
        : Proxy.NO_PROXY);
  }

  @Override
  public void connectFailed(URI url, SocketAddress proxy, IOException failure) {
    // The request fails with it.
  }

  @Override
  public String toString() {
    return address.getHost() + ":" + port();
  }
}
