package io.swarmd.model.route;

import io.swarmd.api.Annotations;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.text.VisibleText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One route of the label {@code swarmd.route}: {@code HOST[:PORT][/PATH] [OPTION...]} (docs/reference/routes.md, 1). Hosts and
 * paths are written to HAProxy's socket, so they have only letters, digits and {@code .-_/*~}. Pure.
 *
 * @param port of the tasks; 0 for the usual one
 * @param path empty, or with a slash at its start and none at its end
 * @param redirect a host; empty for none
 * @param cert the name of a secret; empty for none, as with {@code users}
 */
public record Route(String host, int port, String path, boolean strip, boolean plain, boolean h2c, String redirect, String cert,
    String users, RouteOptions options) {

  public static final String LABEL = "swarmd.route";
  public static final int MAX_ROUTES_PER_SERVICE = 100;

  private static final int MAX_PATH_LENGTH = 200;
  private static final int MAX_PORT = 65_535;
  private static final Pattern ADDRESS = Pattern.compile("([^:/]*+)(?::([^/]*+))?(/.*)?");
  private static final Pattern PATH_PART = Pattern.compile("(?!\\.\\.?$)[\\w.~-]+");
  private static final Pattern SECRET = Pattern.compile("[a-zA-Z0-9][\\w.-]{0,63}");
  private static final String STRIP = "strip";
  private static final String PLAIN = "plain";
  private static final String H2C = "h2c";
  private static final String REDIRECT = "redirect=";
  private static final String CERT = "cert=";
  private static final String USERS = "users=";
  private static final List<String> SINGLE =
      List.of(STRIP, PLAIN, H2C, REDIRECT, CERT, USERS, RouteOptions.HSTS, RouteOptions.LOG, RouteOptions.COMPRESS);
  private static final List<String> REPEATABLE =
      List.of(RouteOptions.ALLOW, RouteOptions.REQUEST_HEADER, RouteOptions.RESPONSE_HEADER);

  /** Host and path. No two routes have the same. */
  public String name() {
    return host + path;
  }

  /** The port at which it reaches tasks: its own, else their only published TCP port, else 80. */
  public int portIn(EndpointSpec endpoint) {
    if (port != 0) {
      return port;
    }
    List<Integer> targets = endpoint.getPortsList().stream()
        .filter(config -> config.getProtocol() == PortConfig.Protocol.TCP).map(PortConfig::getTargetPort).distinct().toList();
    return targets.size() == 1 ? targets.getFirst() : RouteProxy.HTTP;
  }

  /** The names of the secrets that it needs. */
  public List<String> secrets() {
    return Stream.of(cert, users).filter(name -> !name.isEmpty()).toList();
  }

  /** Whether it limits who may use its host, by password or by address. */
  public boolean restrictsAccess() {
    return !users.isEmpty() || !options.hashedUsers().isEmpty() || !options.allowed().isEmpty();
  }

  /** Empty for a service without the label, or with one that an older manager stored unchecked. */
  public static List<Route> of(Annotations service) {
    try {
      return service.containsLabels(LABEL) ? parseAll(service.getLabelsOrThrow(LABEL)) : List.of();
    } catch (IllegalArgumentException unreadable) {
      return List.of();
    }
  }

  public static Set<String> names(Annotations service) {
    return of(service).stream().map(Route::name).collect(Collectors.toUnmodifiableSet());
  }

  /** Names the hosts that are probably an option or a part of a header, cut off by a comma. */
  public static List<String> warnings(List<Route> routes) {
    boolean hasHeaders = routes.stream().map(Route::options)
        .anyMatch(options -> !options.requestHeaders().isEmpty() || !options.responseHeaders().isEmpty());
    return routes.stream().skip(1).map(Route::host).filter(host -> SINGLE.contains(host) || (hasHeaders && !host.contains(".")))
        .map(host -> "'" + host + "' follows a comma, so it is a host name: separate options by spaces, and quote headers")
        .toList();
  }

  /** Returns why managers reject the label. */
  public static Optional<String> validate(ServiceSpec spec) {
    try {
      boolean any = spec.getAnnotations().containsLabels(LABEL)
          && !parseAll(spec.getAnnotations().getLabelsOrThrow(LABEL)).isEmpty();
      return any && Schedule.isJobOrScheduled(spec)
          ? Optional.of("label " + LABEL + ": jobs and services with a schedule cannot have a route") : Optional.empty();
    } catch (IllegalArgumentException unreadable) {
      return Optional.of("label " + LABEL + ": " + unreadable.getMessage());
    }
  }

  /** @throws IllegalArgumentException with a sentence for users */
  public static List<Route> parseAll(String label) {
    List<List<String>> texts = RouteWords.split(label);
    require(texts.size() <= MAX_ROUTES_PER_SERVICE, "a service may have at most " + MAX_ROUTES_PER_SERVICE + " routes, not "
        + texts.size());
    List<Route> routes = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (List<String> words : texts) {
      require(routes.isEmpty() || routes.getLast().options().allowed().isEmpty()
          || IpAddress.parse(words.getFirst().split("/", 2)[0]).isEmpty(),
          "a comma starts another route: repeat allow= for " + VisibleText.value(words.getFirst()));
      Route route = parse(words);
      require(names.add(route.name()), route.name() + " is listed twice");
      routes.add(route);
    }
    return List.copyOf(routes);
  }

  private static Route parse(List<String> words) {
    require(!words.getFirst().contains("://"), "write the host name without http:// or https://");
    Matcher address = ADDRESS.matcher(words.getFirst());
    require(address.matches(), "'" + VisibleText.value(words.getFirst()) + "' is not HOST[:PORT][/PATH]");
    Map<String, List<String>> options = byOption(words.subList(1, words.size()));
    Route route = new Route(HostNames.parse(address.group(1)), address.group(2) == null ? 0 : port(address.group(2)),
        address.group(3) == null ? "" : path(address.group(3)), options.containsKey(STRIP), options.containsKey(PLAIN),
        options.containsKey(H2C), options.containsKey(REDIRECT) ? HostNames.parse(options.get(REDIRECT).getFirst()) : "",
        secret(options, CERT), secret(options, USERS), RouteOptions.parse(options));
    route.checkOptions();
    return route;
  }

  private static Map<String, List<String>> byOption(List<String> words) {
    Map<String, List<String>> options = new HashMap<>();
    for (String word : words) {
      String key = word.contains("=") ? word.substring(0, word.indexOf('=') + 1) : word;
      require(SINGLE.contains(key) || REPEATABLE.contains(key), "'" + VisibleText.value(word)
          + "' is not one of strip, plain, h2c, hsts, log, compress, redirect=HOST, cert=SECRET, users=SECRET, allow=SUBNET, "
          + "request-header=\"NAME: VALUE\" or response-header=\"NAME: VALUE\"; put commas between routes");
      require(!options.containsKey(key) || REPEATABLE.contains(key), key + " is listed twice");
      options.computeIfAbsent(key, _ -> new ArrayList<>()).add(word.substring(key.length()));
    }
    return options;
  }

  public static int port(String text) {
    int port = text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    require(port >= 1 && port <= MAX_PORT, "'" + VisibleText.value(text) + "' is not a port from 1 to " + MAX_PORT);
    return port;
  }

  /** Validates a path, and returns it without a final slash. */
  public static String path(String text) {
    require(text.length() <= MAX_PATH_LENGTH, "a path may have at most " + MAX_PATH_LENGTH + " characters, but this one has "
        + text.length());
    String path = text.replaceFirst("/$", "");
    require(text.startsWith("/") && Stream.of(path.split("/", -1)).skip(1).allMatch(PATH_PART.asMatchPredicate()),
        "'" + VisibleText.value(text) + "' is not a path: write letters, digits and .-_~ between slashes");
    return path;
  }

  private static String secret(Map<String, List<String>> options, String key) {
    String name = options.getOrDefault(key, List.of("")).getFirst();
    require(!options.containsKey(key) || SECRET.matcher(name).matches(), key + " needs the name of a secret");
    return name;
  }

  private void checkOptions() {
    require(!strip || path.lastIndexOf('/') == 0, "strip needs a path with one part, as in " + host + "/api");
    // Applications treat /%61dmin as /admin.
    require(!restrictsAccess() || path.isEmpty(), (users.isEmpty() ? RouteOptions.ALLOW : USERS)
        + " protects whole hosts only, as a path can be written in many ways: give " + path + " a host name of its own");
    require(!plain || !options.hsts(), "plain has no TLS, so it cannot have hsts");
    require(!plain || cert.isEmpty(), "plain has no TLS, so it cannot have cert=");
    require(redirect.isEmpty() || (port == 0 && !strip && !h2c && users.isEmpty()),
        "redirect= reaches no task, so it cannot have a port, strip, h2c or users=");
    require(!HostNames.isWildcard(redirect) && (!redirect.equals(host) || plain), "redirect= needs one other host name");
  }

  public static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  public Route with(int otherPort, String otherCert, String otherUsers) {
    return new Route(host, otherPort, path, strip, plain, h2c, redirect, otherCert, otherUsers, options);
  }

  /** In label syntax. */
  @Override
  public String toString() {
    Stream<String> words = Stream.of(host + (port == 0 ? "" : ":" + port) + path, strip ? STRIP : "", plain ? PLAIN : "",
        h2c ? H2C : "", redirect.isEmpty() ? "" : REDIRECT + redirect, cert.isEmpty() ? "" : CERT + cert,
        users.isEmpty() ? "" : USERS + users);
    return Stream.concat(words, options.words()).filter(word -> !word.isEmpty()).collect(Collectors.joining(" "));
  }
}
