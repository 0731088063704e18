package io.swarmd.swarmctl.stack;

import io.swarmd.model.route.Header;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteWords;
import io.swarmd.model.text.VisibleText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts a route that {@code x-route} has as a YAML mapping to label syntax. Values are quoted, so they stay text. Pure. */
final class RouteMapping {

  private RouteMapping() {}

  /** @throws IllegalArgumentException with a sentence that names the key */
  static String toLabel(Map<?, ?> route) {
    Stream<String> options = route.entrySet().stream().flatMap(one -> words(String.valueOf(one.getKey()), one.getValue()));
    return Stream.concat(Stream.of(address(route)), options).collect(Collectors.joining(" "));
  }

  private static String address(Map<?, ?> route) {
    String path = route.containsKey("path") ? Route.path(text("path", route.get("path"))) : "";
    String port = route.containsKey("port") ? ":" + Route.port(text("port", route.get("port"))) : "";
    return HostNames.parse(text("host", route.get("host"))) + port + path;
  }

  private static Stream<String> words(String key, Object value) {
    return switch (key) {
      case "host", "port", "path" -> Stream.empty();
      case "strip", "plain", "h2c", "hsts", "log", "compress" -> isOn(key, value) ? Stream.of(key) : Stream.empty();
      case "redirect", "cert", "users" -> Stream.of(word(key, text(key, value)));
      case "allow" -> items(key, value).map(subnet -> word(key, subnet));
      case "request_headers" -> headers(key, value).map(header -> word("request-header", header));
      case "response_headers" -> headers(key, value).map(header -> word("response-header", header));
      default -> throw new IllegalArgumentException("'" + VisibleText.value(key) + "' is not one of host, port, path, strip, "
          + "plain, h2c, hsts, log, compress, redirect, cert, users, allow, request_headers or response_headers");
    };
  }

  private static String word(String option, String value) {
    return option + "=" + RouteWords.quote(value);
  }

  private static String text(String key, Object value) {
    if (value == null || value instanceof Map || value instanceof List || value.toString().isBlank()) {
      throw new IllegalArgumentException(VisibleText.value(key) + " needs one value");
    }
    if (value instanceof Double) {
      throw new IllegalArgumentException(VisibleText.value(key) + " needs quotes, as YAML reads 1.10 as 1.1");
    }
    return value.toString().strip();
  }

  private static boolean isOn(String key, Object value) {
    return switch (String.valueOf(value).toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on" -> true;
      case "false", "no", "off" -> false;
      default -> throw new IllegalArgumentException(key + " must be true or false");
    };
  }

  /** An empty list is an error, as it would allow everybody. */
  private static Stream<String> items(String key, Object value) {
    if (value instanceof List<?> list && !list.isEmpty()) {
      return list.stream().map(item -> text(key, item));
    }
    return Stream.of(text(key, value));
  }

  private static Stream<String> headers(String key, Object value) {
    if (!(value instanceof Map<?, ?> headers)) {
      throw new IllegalArgumentException(key + " must be a mapping of names to values");
    }
    return headers.entrySet().stream().map(header -> {
      String name = String.valueOf(header.getKey());
      boolean isRemoved = header.getValue() == null || "".equals(header.getValue());
      return new Header(name, isRemoved ? "" : text(key + "." + name, header.getValue())).toString();
    });
  }
}
