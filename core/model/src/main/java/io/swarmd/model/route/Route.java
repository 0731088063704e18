package io.swarmd.model.route;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.VisibleText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One route of the label {@code swarmd.route}: {@code HOST[:PORT][/PATH] [OPTION...]} (docs/reference/routes.md, 1). Its texts
 * are written to HAProxy's socket, so they have only letters, digits and {@code .-_/*~}. Pure.
 *
 * @param port of the tasks; 0 for the usual one
 * @param path empty, or with a slash at its start and none at its end
 * @param redirect a host; empty for none
 * @param cert the name of a secret; empty for none, as with {@code users}
 */
public record Route(String host, int port, String path, boolean strip, boolean plain, boolean h2c, String redirect, String cert,
    String users) {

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

  /** Host and path. No two routes have the same. */
  public String name() {
    return host + path;
  }

  /** The names of the secrets that it needs. */
  public List<String> secrets() {
    return Stream.of(cert, users).filter(name -> !name.isEmpty()).toList();
  }

  /** Empty for a service without the label, or with one that an older manager stored unchecked. */
  public static List<Route> of(Annotations service) {
    try {
      return service.containsLabels(LABEL) ? parseAll(service.getLabelsOrThrow(LABEL)) : List.of();
    } catch (IllegalArgumentException unreadable) {
      return List.of();
    }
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
    List<String> texts = Stream.of(label.split(",", -1)).map(PastedText::trimmed).filter(text -> !text.isEmpty()).toList();
    require(texts.size() <= MAX_ROUTES_PER_SERVICE, "a service may have at most " + MAX_ROUTES_PER_SERVICE + " routes, not "
        + texts.size());
    List<Route> routes = new ArrayList<>();
    for (String text : texts) {
      Route route = parse(text);
      require(routes.stream().noneMatch(other -> other.name().equals(route.name())), route.name() + " is listed twice");
      routes.add(route);
    }
    return List.copyOf(routes);
  }

  private static Route parse(String text) {
    require(text.lines().count() == 1, "a route has a line break: put commas between routes");
    List<String> words = List.of(text.split("[\\s\\h]+", -1));
    require(!words.getFirst().contains("://"), "write the host name without http:// or https://");
    Matcher address = ADDRESS.matcher(words.getFirst());
    require(address.matches(), "'" + VisibleText.value(words.getFirst()) + "' is not HOST[:PORT][/PATH]");
    Map<String, String> options = options(words.subList(1, words.size()));
    Route route = new Route(HostNames.parse(address.group(1)), address.group(2) == null ? 0 : port(address.group(2)),
        address.group(3) == null ? "" : path(address.group(3)), options.containsKey(STRIP), options.containsKey(PLAIN),
        options.containsKey(H2C), options.containsKey(REDIRECT) ? HostNames.parse(options.get(REDIRECT)) : "",
        secret(options, CERT), secret(options, USERS));
    route.checkOptions();
    return route;
  }

  private static Map<String, String> options(List<String> words) {
    Map<String, String> options = new HashMap<>();
    for (String word : words) {
      String key = word.contains("=") ? word.substring(0, word.indexOf('=') + 1) : word;
      require(List.of(STRIP, PLAIN, H2C, REDIRECT, CERT, USERS).contains(key), "'" + VisibleText.value(word)
          + "' is not one of strip, plain, h2c, redirect=HOST, cert=SECRET or users=SECRET; put commas between routes");
      require(options.put(key, word.substring(key.length())) == null, key + " is listed twice");
    }
    return options;
  }

  static int port(String text) {
    int port = text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    require(port >= 1 && port <= MAX_PORT, "'" + VisibleText.value(text) + "' is not a port from 1 to " + MAX_PORT);
    return port;
  }

  static String path(String text) {
    require(text.length() <= MAX_PATH_LENGTH, "a path may have at most " + MAX_PATH_LENGTH + " characters, but this one has "
        + text.length());
    String path = text.replaceFirst("/$", "");
    require(text.startsWith("/") && Stream.of(path.split("/", -1)).skip(1).allMatch(PATH_PART.asMatchPredicate()),
        "'" + VisibleText.value(text) + "' is not a path: write letters, digits and .-_~ between slashes");
    return path;
  }

  private static String secret(Map<String, String> options, String key) {
    String name = options.getOrDefault(key, "");
    require(!options.containsKey(key) || SECRET.matcher(name).matches(), key + " needs the name of a secret");
    return name;
  }

  private void checkOptions() {
    require(!strip || path.lastIndexOf('/') == 0, "strip needs a path with one part, as in " + host + "/api");
    // Applications treat /%61dmin as /admin.
    require(users.isEmpty() || path.isEmpty(), "users= protects whole hosts only, as a path can be written in many ways: give "
        + path + " a host name of its own");
    require(!plain || cert.isEmpty(), "plain has no TLS, so it cannot have cert=");
    require(redirect.isEmpty() || (port == 0 && !strip && !h2c && users.isEmpty()),
        "redirect= reaches no task, so it cannot have a port, strip, h2c or users=");
    require(!HostNames.isWildcard(redirect) && (!redirect.equals(host) || plain), "redirect= needs one other host name");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  public Route with(int otherPort, String otherCert, String otherUsers) {
    return new Route(host, otherPort, path, strip, plain, h2c, redirect, otherCert, otherUsers);
  }

  /** In label syntax. */
  @Override
  public String toString() {
    return Stream.of(host + (port == 0 ? "" : ":" + port) + path, strip ? STRIP : "", plain ? PLAIN : "", h2c ? H2C : "",
            redirect.isEmpty() ? "" : REDIRECT + redirect, cert.isEmpty() ? "" : CERT + cert, users.isEmpty() ? "" : USERS
                + users)
        .filter(word -> !word.isEmpty()).collect(Collectors.joining(" "));
  }
}
