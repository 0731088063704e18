package io.swarmd.store.traefik;

import static io.swarmd.store.traefik.TraefikSettings.unsupported;

import io.swarmd.model.route.Header;
import io.swarmd.model.route.Passwords;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteOptions;
import io.swarmd.model.text.VisibleText;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Adds up the effects of one router's middlewares. */
final class TraefikChain {

  /** Also ends a chain that contains itself. */
  private static final int MAX_MIDDLEWARES = 50;

  private final Function<String, TraefikSettings> definitions;
  private final Consumer<String> warnings;
  private final Map<String, String> requestHeaders = new TreeMap<>();
  private final Map<String, String> responseHeaders = new TreeMap<>();
  private List<String> prefixes = List.of();
  private List<String> allowed = List.of();
  private List<String> users = List.of();
  private boolean compress;
  private boolean redirectsToHttps;
  private int count;

  TraefikChain(Function<String, TraefikSettings> definitions, Consumer<String> warnings) {
    this.definitions = definitions;
    this.warnings = warnings;
  }

  void add(String name) {
    count++;
    if (count > MAX_MIDDLEWARES) {
      throw unsupported("a chain of more than " + MAX_MIDDLEWARES + " middlewares");
    }
    TraefikSettings middleware = definitions.apply(name);
    String kind = String.join(" and ", middleware.names());
    TraefikSettings settings = middleware.below(kind);
    switch (kind) {
      case "chain" -> addChain(settings);
      case "redirectscheme" -> {
        redirectsToHttps |= settings.text("scheme").equalsIgnoreCase("https");
        ignore(settings.labelsOtherThan("scheme|permanent"));
      }
      case "compress" -> {
        compress = !middleware.text(kind).equalsIgnoreCase("false");
        ignore(settings.labelsOtherThan(""));
      }
      case "stripprefix" -> prefixes = onlyList(prefixes, settings, "prefixes", "forceslash");
      case "ipallowlist", "ipwhitelist" -> allowed = onlyList(allowed, settings, "sourcerange", "rejectstatuscode");
      case "basicauth" -> addUsers(settings);
      case "headers" -> addHeaders(settings);
      case "buffering", "retry", "circuitbreaker", "errors" -> ignore(middleware.labelsOtherThan(""));
      default -> throw unsupported("the middleware " + name + " (" + kind + ")");
    }
  }

  private void ignore(List<String> labels) {
    labels.stream().map(TraefikSettings::ignored).forEach(warnings);
  }

  private void addChain(TraefikSettings settings) {
    settings.requireOnly("middlewares");
    settings.references("middlewares").forEach(this::add);
  }

  /** An empty list is an error, as an unset variable must not open a host. */
  private static List<String> onlyList(List<String> earlier, TraefikSettings settings, String key, String otherKeys) {
    settings.requireOnly(key + "|" + otherKeys);
    List<String> items = settings.items(key);
    Route.require(!items.isEmpty(), "the label " + VisibleText.value(settings.prefix()) + key + " is empty");
    if (!earlier.isEmpty() && !earlier.equals(items)) {
      throw unsupported("a second middleware with " + key);
    }
    return items;
  }

  private void addUsers(TraefikSettings settings) {
    users = onlyList(users, settings, "users", "realm|removeheader");
    Route.require(users.stream().allMatch(Passwords::isHashed), "the label " + VisibleText.value(settings.prefix())
        + "users needs NAME:HASH as htpasswd writes it, with $$ for $ in a Compose file");
    if (settings.isOn("removeheader")) {
      requestHeaders.put("authorization", "");
    }
  }

  private void addHeaders(TraefikSettings settings) {
    settings.requireOnly(TraefikHeaders.KEYS);
    redirectsToHttps |= settings.isOn("sslredirect");
    requestHeaders.putAll(TraefikHeaders.ofRequests(settings));
    // A response passes the first middleware last.
    TraefikHeaders.ofResponses(settings).forEach(responseHeaders::putIfAbsent);
  }

  boolean redirectsToHttps() {
    return redirectsToHttps;
  }

  boolean strips(String path) {
    if (!prefixes.isEmpty() && (path.lastIndexOf('/') != 0 || Collections.disjoint(prefixes, List.of(path, path + "/")))) {
      throw unsupported("stripprefix other than of a PathPrefix with one part");
    }
    return !prefixes.isEmpty();
  }

  RouteOptions options(boolean log) {
    return new RouteOptions(false, log, compress, headers(requestHeaders), headers(responseHeaders), allowed, users);
  }

  private static List<Header> headers(Map<String, String> values) {
    return values.entrySet().stream().map(header -> new Header(header.getKey(), header.getValue())).toList();
  }
}
