package io.swarmd.store.traefik;

import static io.swarmd.store.traefik.TraefikSettings.unsupported;

import io.swarmd.api.Service;
import io.swarmd.model.route.Route;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.traefik.TraefikRule.Match;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads a service's routes from Traefik's labels (docs/reference/routes.md, 5). An unsupported setting may protect the service,
 * even from another of its routers, so either all routers are accepted or none. Pure.
 */
public final class TraefikLabels {

  static final String ENABLE = "enable";

  private static final String ACCESS_LOGS = "observability.accesslogs";
  private static final List<String> FOR_HTTP = List.of("web", "http");
  private static final List<String> FOR_HTTPS = List.of("websecure", "web-secure", "websecured", "web-secured", "https");
  private static final String ROUTER_KEYS =
      "rule(syntax)?|entrypoints|middlewares|service|priority|observability\\..+|tls(\\.(certresolver|domains.*))?";

  /** Routers and middlewares are checked where they are used. The others tell Traefik how to find tasks. */
  private static final String SERVICE_KEYS = ENABLE + "|(docker|swarm)\\.(network|lbswarm)|constraint-label|tags"
      + "|http\\.(routers|middlewares)\\..+|http\\.services\\.[^.]+\\.loadbalancer\\.(server\\.(port|scheme)|passhostheader)";

  /** @param warnings name each label that is neither used nor harmless */
  public record Result(List<Route> routes, List<String> warnings) {}

  private final Service service;
  private final TraefikMiddlewares middlewares;
  private final TraefikSettings labels;
  private final Map<String, Route> routes = new LinkedHashMap<>();
  private final Set<String> warnings = new TreeSet<>();

  private TraefikLabels(Service service, TraefikMiddlewares middlewares) {
    this.service = service;
    this.middlewares = middlewares;
    this.labels = TraefikSettings.of(service.getSpec().getAnnotations().getLabelsMap());
  }

  /** @throws IllegalArgumentException with the reason why no router is served, and the fix */
  public static Result read(Service service, TraefikMiddlewares middlewares) {
    TraefikLabels reader = new TraefikLabels(service, middlewares);
    if (reader.isEnabled()) {
      try {
        reader.readRouters();
      } catch (IllegalArgumentException unknown) {
        throw new IllegalArgumentException(unknown.getMessage() + "; fix that, or give the service the label " + Route.LABEL
            + ", with users= or allow= if it is not public", unknown);
      }
    }
    return new Result(List.copyOf(reader.routes.values()), List.copyOf(reader.warnings));
  }

  /** For a service whose labels were rejected: the roots of hosts that its middlewares may protect, as routes for nobody. */
  public static List<Route> guardedRoots(Service service) {
    TraefikSettings all = TraefikSettings.of(service.getSpec().getAnnotations().getLabelsMap());
    TraefikSettings routers = all.below("http.routers");
    return routers.names().stream().map(routers::below)
        .filter(router -> all.isOn(ENABLE) && !router.items("middlewares").isEmpty())
        .flatMap(router -> readableMatches(router).stream()).filter(match -> match.path().isEmpty())
        .map(match -> Route.parseAll(match.host() + " allow=0.0.0.0/32").getFirst()).toList();
  }

  private static List<Match> readableMatches(TraefikSettings router) {
    try {
      return new TraefikRule(router.text("rule")).matches();
    } catch (IllegalArgumentException unsupported) {
      return List.of();
    }
  }

  /** Without {@code traefik.enable}, that depends on settings that only Traefik knows. */
  private boolean isEnabled() {
    TraefikSettings ofContainer = TraefikSettings.of(service.getSpec().getTask().getContainer().getLabelsMap());
    TraefikSettings deciding = labels.values().containsKey(ENABLE) ? labels : ofContainer;
    if (deciding.values().containsKey(ENABLE) && !deciding.isOn(ENABLE)) {
      return false;
    }
    if (!labels.values().entrySet().containsAll(ofContainer.values().entrySet())) {
      String advice = "Traefik labels of containers are ignored: move them from labels to deploy.labels";
      Route.require(labels.isOn(ENABLE) && !routers().names().isEmpty(), advice);
      warnings.add(advice);
    }
    Route.require(labels.isOn(ENABLE), "its Traefik labels are ignored: add traefik.enable=true, or traefik.enable=false");
    return true;
  }

  private TraefikSettings routers() {
    return labels.below("http.routers");
  }

  private void readRouters() {
    labels.labelsOtherThan(SERVICE_KEYS).forEach(this::ignore);
    TraefikSettings routers = routers();
    if (routers.names().isEmpty()) {
      labels.requireOnly(SERVICE_KEYS);
      Route.require(!labels.below("http.middlewares").names().isEmpty(), "its Traefik labels have no router");
    }
    // Routers with HTTPS come first, as they replace those without.
    Comparator<TraefikSettings> httpsFirst = Comparator.comparing(TraefikLabels::isHttpOnly).thenComparing(one -> !hasTls(one));
    for (String name : routers.names().stream().sorted(Comparator.comparing(routers::below, httpsFirst)).toList()) {
      try {
        readRouter(routers.below(name));
      } catch (IllegalArgumentException unknown) {
        throw new IllegalArgumentException("Traefik's router " + VisibleText.value(name) + ": " + unknown.getMessage(), unknown);
      }
      Route.require(routes.size() <= Route.MAX_ROUTES_PER_SERVICE,
          "a service may have at most " + Route.MAX_ROUTES_PER_SERVICE + " routes");
    }
    routes.values().stream().filter(route -> !route.path().isEmpty()).forEach(this::checkAccessOfPath);
  }

  private void ignore(String label) {
    warnings.add(TraefikSettings.ignored(label));
  }

  private static boolean hasTls(TraefikSettings router) {
    return router.references("entrypoints").stream().anyMatch(FOR_HTTPS::contains) || router.isOn("tls")
        || !router.below("tls").names().isEmpty();
  }

  /** A router without entry points uses all, and TLS is often set there. */
  private static boolean isHttpOnly(TraefikSettings router) {
    return !router.references("entrypoints").isEmpty() && !hasTls(router);
  }

  private void readRouter(TraefikSettings router) {
    router.requireOnly(ROUTER_KEYS);
    for (String name : router.references("entrypoints")) {
      if (!FOR_HTTP.contains(name) && !FOR_HTTPS.contains(name)) {
        throw unsupported("the entry point " + name + ", which may not be public,");
      }
    }
    boolean isHttpOnly = isHttpOnly(router);
    // The proxy redirects such requests to HTTPS, so their middlewares do not matter.
    List<Match> matches = new TraefikRule(router.text("rule")).matches().stream()
        .filter(match -> !(isHttpOnly && isServedByHttps(match))).toList();
    if (matches.isEmpty()) {
      return;
    }
    if (router.values().containsKey("priority")) {
      ignore(router.prefix() + "priority");
    }
    TraefikChain chain = new TraefikChain(this::middleware, warnings::add);
    router.references("middlewares").forEach(chain::add);
    TraefikSettings server = server(router);
    int port = server.values().containsKey("port") ? Route.port(server.text("port")) : 0;
    List<String> httpsHosts = routes.values().stream().filter(route -> !route.plain()).map(Route::host).toList();
    for (Match match : matches) {
      if (isHttpOnly && chain.redirectsToHttps() && httpsHosts.contains(match.host())) {
        // It only redirects. Serving it would expose paths that the routers for HTTPS leave out.
        continue;
      }
      add(new Route(match.host(), port, match.path(), chain.strips(match.path()), isHttpOnly && !chain.redirectsToHttps(),
          server.text("scheme").equals("h2c"), "", "", "", chain.options(router.isOn(ACCESS_LOGS))), router);
    }
  }

  private boolean isServedByHttps(Match match) {
    Route route = routes.get(match.host() + match.path());
    return route != null && !route.plain();
  }

  private void add(Route route, TraefikSettings router) {
    Route earlier = routes.putIfAbsent(route.name(), route);
    if (earlier == null || earlier.equals(route)) {
      return;
    }
    if (route.restrictsAccess() && !hasSameAccess(route, earlier)) {
      throw unsupported("a second router for " + route.name() + " with another password or allow list");
    }
    warnings.add("the label " + VisibleText.value(router.prefix()) + "rule is ignored for " + route.name()
        + ", which another router serves");
  }

  private TraefikSettings middleware(String name) {
    TraefikMiddlewares.Definition found = middlewares.find(name, service);
    if (found.isOfTraefikItself()) {
      warnings.add("copy the labels of the middleware " + VisibleText.value(name) + " to this service before you remove Traefik");
    }
    return found.settings();
  }

  private TraefikSettings server(TraefikSettings router) {
    List<String> own = labels.below("http.services").names();
    Optional<String> named = router.references("service").stream().findFirst();
    if (named.isPresent() ? !own.contains(named.get()) : own.size() > 1) {
      throw unsupported(named.map(one -> "the service " + one + " defined elsewhere").orElse("a choice among several services"));
    }
    String name = named.or(() -> own.stream().findFirst()).orElse("");
    TraefikSettings balancer = labels.below("http.services." + name + ".loadbalancer");
    if (balancer.values().containsKey("passhostheader") && !balancer.isOn("passhostheader")) {
      ignore(balancer.prefix() + "passhostheader");
    }
    if (!List.of("", "http", "h2c").contains(balancer.text("server.scheme"))) {
      throw unsupported("the scheme " + balancer.text("server.scheme"));
    }
    return balancer.below("server");
  }

  /** Traefik protects routers, but a proxy protects hosts. */
  private void checkAccessOfPath(Route route) {
    Optional<Route> root = Optional.ofNullable(routes.get(route.host())).filter(Route::restrictsAccess);
    if (route.restrictsAccess() && root.filter(other -> hasSameAccess(route, other)).isEmpty()) {
      throw unsupported("a password or allow list for only " + route.name());
    }
    if (!route.restrictsAccess() && root.isPresent()) {
      warnings.add("the password or allow list of " + route.host() + " also covers " + route.path());
    }
  }

  private static boolean hasSameAccess(Route one, Route other) {
    return one.options().hashedUsers().equals(other.options().hashedUsers())
        && one.options().allowed().equals(other.options().allowed());
  }
}
