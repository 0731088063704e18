package io.swarmd.model.route;

import io.swarmd.api.Annotations;
import io.swarmd.model.text.VisibleText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a service's routes from Traefik's labels (docs/reference/routes.md, 5). An unsupported setting may protect the service,
 * even from another of its routers, so either all routers are accepted or none. Pure.
 */
public final class TraefikLabels {

  private static final String ENABLE = "traefik.enable";
  private static final String ROUTERS = "traefik.http.routers.";
  private static final String SERVICES = "traefik.http.services.";
  private static final String MIDDLEWARES = "traefik.http.middlewares.";
  private static final int MAX_RULE_LENGTH = 2000;
  private static final int MAX_DEPTH = 10;
  private static final Pattern CALL = Pattern.compile("(\\w++)\\s*+\\(([^()]*+)\\)");
  private static final Pattern QUOTED = Pattern.compile("`([^`]*+)`|\"([^\"]*+)\"");
  private static final List<String> FOR_HTTP = List.of("web", "http");
  private static final List<String> FOR_HTTPS = List.of("websecure", "web-secure", "https");

  /** Traefik's label names are case-insensitive. */
  private final Map<String, String> labels = new TreeMap<>();

  private TraefikLabels(Annotations service) {
    service.getLabelsMap().forEach((name, value) -> labels.put(name.toLowerCase(Locale.ROOT), value.strip()));
  }

  /** Whether the service is meant for Traefik. Without the label, that depends on settings that only Traefik knows. */
  public static boolean isEnabled(Annotations service) {
    return service.containsLabels(ENABLE) && service.getLabelsOrThrow(ENABLE).strip().equalsIgnoreCase("true");
  }

  /** @throws IllegalArgumentException with the router and what is not understood */
  public static List<Route> routes(Annotations service) {
    TraefikLabels read = new TraefikLabels(service);
    Map<String, Route> routes = new LinkedHashMap<>();
    for (String router : read.names(ROUTERS)) {
      try {
        // Many services have one router for HTTPS, and one that redirects to it.
        read.routesOf(router).forEach(route -> routes.merge(route.name(), route, (one, other) -> one.plain() ? other : one));
      } catch (IllegalArgumentException unknown) {
        throw new IllegalArgumentException("Traefik's router " + VisibleText.value(router) + ": " + unknown.getMessage());
      }
    }
    if (routes.size() > Route.MAX_ROUTES_PER_SERVICE) {
      throw new IllegalArgumentException("a service may have at most " + Route.MAX_ROUTES_PER_SERVICE + " routes");
    }
    return List.copyOf(routes.values());
  }

  private List<String> keys(String prefix) {
    return labels.keySet().stream().filter(key -> key.startsWith(prefix)).map(key -> key.substring(prefix.length())).toList();
  }

  private List<String> names(String prefix) {
    return keys(prefix).stream().map(key -> key.split("\\.", 2)[0]).distinct().toList();
  }

  /** The items of a list, without the names of Traefik's providers for containers. */
  private List<String> items(String label) {
    return Stream.of(labels.getOrDefault(label, "").toLowerCase(Locale.ROOT).split(",", -1)).map(String::strip)
        .filter(item -> !item.isEmpty()).map(item -> item.replaceFirst("@(docker|swarm)$", "")).toList();
  }

  private List<Route> routesOf(String router) {
    String own = ROUTERS + router + ".";
    keys(own).stream()
        .filter(key -> !key.matches("rule|entrypoints|middlewares|service|priority|tls(\\.(certresolver|domains.*))?"))
        .findFirst().ifPresent(key -> reject("the setting " + key));
    List<String> entries = items(own + "entrypoints");
    entries.stream().filter(entry -> !FOR_HTTP.contains(entry) && !FOR_HTTPS.contains(entry)).findFirst()
        .ifPresent(entry -> reject("the entry point " + entry + ", which may not be public,"));
    boolean tls = entries.stream().anyMatch(FOR_HTTPS::contains) || !keys(own + "tls.").isEmpty()
        || Boolean.parseBoolean(labels.get(own + "tls"));
    String server = SERVICES + service(own) + ".loadbalancer.server.";
    String scheme = labels.getOrDefault(server + "scheme", "http");
    if (!List.of("http", "h2c").contains(scheme)) {
      reject("the scheme " + scheme);
    }
    int port = labels.containsKey(server + "port") ? Route.port(labels.get(server + "port")) : 0;
    return new Rule(labels.getOrDefault(own + "rule", "")).matches().stream().map(match -> new Route(match.host(), port,
        match.path(), strips(own, match.path()), !tls, scheme.equals("h2c"), "", "", "", RouteOptions.NONE)).toList();
  }

  private String service(String router) {
    List<String> own = names(SERVICES);
    Optional<String> named = items(router + "service").stream().findFirst();
    if (named.isPresent() ? !own.contains(named.get()) : own.size() > 1) {
      reject(named.map(name -> "the service " + name + " defined elsewhere").orElse("a choice among several services"));
    }
    return named.orElse(own.isEmpty() ? "" : own.getFirst());
  }

  /** Also checks the other middlewares. Proxies redirect to HTTPS anyway, and a client does not depend on compression. */
  private boolean strips(String router, String path) {
    boolean strips = false;
    for (String name : items(router + "middlewares")) {
      String own = MIDDLEWARES + name + ".";
      List<String> kinds = names(own);
      if (kinds.equals(List.of("stripprefix")) && path.lastIndexOf('/') == 0
          && List.of(path, path + "/").contains(labels.getOrDefault(own + "stripprefix.prefixes", ""))) {
        strips = true;
      } else if (!kinds.equals(List.of("redirectscheme")) && !kinds.equals(List.of("compress"))) {
        reject("the middleware " + name);
      }
    }
    return strips;
  }

  private static void reject(String what) {
    throw new IllegalArgumentException(VisibleText.value(what) + " is not supported");
  }

  /** An empty part is unconstrained. */
  private record Match(String host, String path) {

    Match and(Match other) {
      if ((!host.isEmpty() && !other.host.isEmpty()) || (!path.isEmpty() && !other.path.isEmpty())) {
        reject("a rule that needs two hosts or paths at once");
      }
      return new Match(host + other.host, path + other.path);
    }
  }

  /** Parses a rule of {@code Host}, {@code PathPrefix}, {@code &&}, {@code ||} and parentheses. */
  private static final class Rule {
    private String rest;

    Rule(String text) {
      this.rest = text;
    }

    List<Match> matches() {
      if (rest.length() > MAX_RULE_LENGTH) {
        reject("a rule of more than " + MAX_RULE_LENGTH + " characters");
      }
      List<Match> all = parseOr(0);
      if (!rest.isBlank() || all.stream().anyMatch(match -> match.host().isEmpty())) {
        reject(rest.isBlank() ? "a rule without Host" : "the rule at " + rest.strip());
      }
      return all;
    }

    private boolean consume(String word) {
      rest = rest.stripLeading();
      boolean found = rest.startsWith(word);
      rest = found ? rest.substring(word.length()) : rest;
      return found;
    }

    private List<Match> parseOr(int depth) {
      List<Match> all = new ArrayList<>(parseAnd(depth));
      while (consume("||")) {
        all.addAll(parseAnd(depth));
      }
      return all;
    }

    private List<Match> parseAnd(int depth) {
      List<Match> all = parseTerm(depth);
      while (consume("&&")) {
        List<Match> more = parseTerm(depth);
        if (all.size() * more.size() > Route.MAX_ROUTES_PER_SERVICE) {
          reject("a rule for more than " + Route.MAX_ROUTES_PER_SERVICE + " routes");
        }
        all = all.stream().flatMap(one -> more.stream().map(one::and)).toList();
      }
      return all;
    }

    private List<Match> parseTerm(int depth) {
      if (depth < MAX_DEPTH && consume("(")) {
        List<Match> inner = parseOr(depth + 1);
        if (!consume(")")) {
          reject("a rule without its closing parenthesis");
        }
        return inner;
      }
      Matcher call = CALL.matcher(rest);
      if (!call.lookingAt() || !List.of("Host", "PathPrefix").contains(call.group(1))) {
        reject(rest.isEmpty() ? "a rule without Host" : "the rule at " + rest);
      }
      boolean isHost = call.group(1).equals("Host");
      List<Match> found = QUOTED.matcher(call.group(2)).results().map(word -> word.group(word.group(1) != null ? 1 : 2))
          .map(text -> isHost ? new Match(HostNames.parse(text), "") : new Match("", Route.path(text))).toList();
      if (found.isEmpty()) {
        reject("the rule at " + rest);
      }
      rest = rest.substring(call.end());
      return found;
    }
  }
}
