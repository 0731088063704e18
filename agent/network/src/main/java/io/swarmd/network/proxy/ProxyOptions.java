package io.swarmd.network.proxy;

import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.RouteHeader;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.network.state.ProxyTable;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The entries of HAProxy's map {@code options}. Free text is encoded, so it is never command syntax. Pure. */
final class ProxyOptions {

  static final String ON = "on";

  private ProxyOptions() {}

  /** The entries that belong to no backend. */
  static Map<String, String> common(ProxyTable table) {
    DoorConfig config = table.config().orElseThrow();
    Map<String, String> options = new HashMap<>();
    if (config.getHttpsPort() != RouteProxy.HTTPS) {
      options.put("https", ":" + config.getHttpsPort());
    }
    if (config.getHttpPort() != 0 && config.getHttpPort() != RouteProxy.HTTP) {
      options.put("http", ":" + config.getHttpPort());
    }
    if (!config.getHealthPath().isEmpty()) {
      options.put(Sha256.hex(config.getHealthPath()).toUpperCase(Locale.ROOT) + ".health", ON);
    }
    table.certificates().values().stream().filter(given -> given.getOrdered() && !config.getThumbprint().isEmpty())
        .forEach(given -> options.put(given.getHost() + ".acme", config.getThumbprint()));
    return options;
  }

  /** The entries of one route, in the order in which they must be written. */
  static Map<String, String> of(DoorRoute route, String backend) {
    Map<String, String> options = new LinkedHashMap<>(AccessRules.entries(route, backend));
    Map.of("plain", route.getPlain(), "strip", route.getStrip(), "part", route.getName().contains("/"), "log", route.getLog(),
        "hsts", route.getHsts() && !hasOwnHsts(route), "toplain", route.getRedirectsToPlain()).forEach((option, on) -> {
          if (on) {
            options.put(backend + "." + option, ON);
          }
        });
    Map.of("name", route.getName(), "redirect", route.getRedirect(), "request", encode(route.getRequestHeadersList()),
        "response", encode(route.getResponseHeadersList())).forEach((option, value) -> {
          if (!value.isEmpty()) {
            options.put(backend + "." + option, value);
          }
        });
    // Lets requests skip the rules of all options. It is never omitted, so that it replaces what an earlier route has left.
    options.put(backend + ".simple", options.keySet().equals(Set.of(backend + ".name")) ? ON : "off");
    return options;
  }

  private static boolean hasOwnHsts(DoorRoute route) {
    return route.getResponseHeadersList().stream()
        .anyMatch(header -> header.getName().equalsIgnoreCase("strict-transport-security"));
  }

  private static String encode(List<RouteHeader> headers) {
    Base64.Encoder base64 = Base64.getEncoder();
    return headers.stream().map(header -> base64.encodeToString(header.getNameBytes().toByteArray()) + ":"
        + base64.encodeToString(header.getValueBytes().toByteArray())).collect(Collectors.joining(","));
  }
}
