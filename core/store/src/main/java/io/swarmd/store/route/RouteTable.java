package io.swarmd.store.route;

import io.swarmd.api.Annotations;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.ReleasedService;
import io.swarmd.api.v1.Team;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.rollout.ServingVersion;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.route.TraefikUse;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredObjects;
import io.swarmd.store.access.Teams;
import io.swarmd.store.traefik.TraefikLabels;
import io.swarmd.store.traefik.TraefikMiddlewares;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * All routes of a swarm, and why some are not served (docs/reference/routes.md, 1.2). The control API rejects changes by the same
 * rules, but a rollback, a policy or Traefik's labels can still add such a route. Reads only services that have routes. Pure.
 */
public final class RouteTable {

  /** While several teams share the proxies. */
  private static final int MAX_ROUTES_PER_TEAM = 250;

  /**
   * One route.
   *
   * @param networkIds where proxies reach its tasks; empty for a redirect
   * @param problem why it is not served; else empty
   */
  public record Entry(Route route, Service service, List<String> networkIds, String problem) {

    public int port() {
      return route.portIn(service.getSpec().getEndpoint());
    }
  }

  /** Decides which conflicts count between the services of one stack, which a deploy writes one by one. */
  private enum Purpose { SERVE, CHECK_WRITE, CHECK_DEPLOY }

  /** A served route, with the team of its service. */
  private record Claim(Route route, Service service, Optional<String> team) {}

  private final StoreView view;
  private final Purpose purpose;
  private final Set<String> released = new HashSet<>();
  private final DoorSettings settings;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Entry> rejectedRoots = new ArrayList<>();
  private final Map<Service, String> unreadable = new HashMap<>();
  private final Map<String, List<String>> warningsByServiceId = new HashMap<>();
  private final Map<String, List<Claim>> servedByHost = new HashMap<>();
  private final Map<String, Integer> servedByTeam = new HashMap<>();
  private final SortedMap<String, RouteHost> hosts;
  private int served;

  private RouteTable(StoreView view, DoorSettings settings, String lastServiceId, Purpose purpose) {
    this.purpose = purpose;
    this.view = view;
    this.settings = settings;
    List<Service> services = view.find(Index.SERVICE_BY_ROUTE, Index.ROUTED).stream()
        .map(service -> purpose == Purpose.SERVE ? ServingVersion.of(service) : service)
        .sorted(Comparator.comparing((Service service) -> service.getId().equals(lastServiceId))
            .thenComparing(service -> WireTime.instant(service.getMeta().getCreatedAt()))).toList();
    services.stream().filter(service -> labels(service).containsLabels(Route.LABEL)).forEach(this::addOwn);
    if (settings.getTraefikLabels()) {
      TraefikMiddlewares middlewares = middlewares(services, view);
      services.stream().filter(service -> !labels(service).containsLabels(Route.LABEL))
          .filter(service -> TraefikUse.hasLabels(service.getSpec()))
          .forEach(service -> addTraefikRoutes(service, middlewares));
    }
    if (purpose == Purpose.SERVE) {
      RouteHandover.released(view).forEach(this::addReleased);
    }
    HostRules rules = new HostRules(Stream.concat(entries.stream(), rejectedRoots.stream()).toList(), view);
    entries.replaceAll(rules::checked);
    hosts = rules.hosts(served());
  }

  /** If two services claim one name, the older wins. */
  public static RouteTable of(StoreView view) {
    return new RouteTable(view, settings(view), "", Purpose.SERVE);
  }

  /** For when the stored settings are unreadable. The defaults trust no other proxies and ignore Traefik's labels. */
  public static RouteTable withDefaultSettings(StoreView view) {
    return new RouteTable(view, DoorSettings.getDefaultInstance(), "", Purpose.SERVE);
  }

  /** As {@link #of}, but this service comes after all others, and may share routes with those of its stack. */
  public static RouteTable withLast(String serviceId, StoreView view) {
    return new RouteTable(view, settings(view), serviceId, Purpose.CHECK_WRITE);
  }

  /** As {@link #withLast}, for the final state of a stack deploy, in which no route may be shared. */
  public static RouteTable afterDeploy(String serviceId, StoreView view) {
    return new RouteTable(view, settings(view), serviceId, Purpose.CHECK_DEPLOY);
  }

  /** The routes that a version of a service asks for, by its own label or by Traefik's. Ignores conflicts. */
  public static List<Route> requestedBy(Service version, StoreView view) {
    if (labels(version).containsLabels(Route.LABEL) || !settings(view).getTraefikLabels()) {
      return Route.of(labels(version));
    }
    List<Service> services = Stream.concat(Stream.of(version), view.find(Index.SERVICE_BY_ROUTE, Index.ROUTED).stream()
        .filter(other -> !other.getId().equals(version.getId()))).toList();
    try {
      return TraefikLabels.read(version, middlewares(services, view)).routes();
    } catch (IllegalArgumentException unreadable) {
      return List.of();
    }
  }

  private static TraefikMiddlewares middlewares(List<Service> services, StoreView view) {
    return new TraefikMiddlewares(services, service -> Teams.of(service, view).map(Team::getName));
  }

  public static DoorSettings settings(StoreView view) {
    return ProxySecrets.settings(view.get(Table.SECRET, ProxySecrets.SETTINGS));
  }

  /** Whether the change may affect the table. Fast, and always false in a swarm without routes. */
  public static boolean isChangedBy(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Service service -> change.wasOrIs(Service.class, RouteTable::isRouted)
          && !(change instanceof Change.Updated<?> updated && routesAlike((Service) updated.old(), service));
      case Secret secret -> ProxySecrets.is(secret)
          ? secret.getId().equals(ProxySecrets.SETTINGS) || secret.getId().equals(ProxySecrets.RELEASED) : hasRoutes(after);
      case Network _ -> hasRoutes(after);
      default -> Teams.changesPolicy(change) && hasRoutes(after);
    };
  }

  private static boolean routesAlike(Service one, Service other) {
    return ServingVersion.specs(one).equals(ServingVersion.specs(other))
        && ServingVersion.isPrevious(one) == ServingVersion.isPrevious(other);
  }

  private static boolean isRouted(Service service) {
    return !Index.SERVICE_BY_ROUTE.keys().apply(service).isEmpty();
  }

  private static boolean hasRoutes(StoreView view) {
    return !view.find(Index.SERVICE_BY_ROUTE, Index.ROUTED).isEmpty()
        || view.get(Table.SECRET, ProxySecrets.RELEASED).isPresent();
  }

  public static Optional<Service> proxy(StoreView view) {
    return view.byName(Table.SERVICE, RouteProxy.NAME).stream().filter(service -> RouteProxy.is(labels(service))).findFirst();
  }

  /** The spec of the proxy service, or the one that the first route would create. */
  public static ServiceSpec proxySpec(StoreView view) {
    return proxy(view).map(Service::getSpec).orElseGet(() -> RouteProxy.spec(settings(view)));
  }

  private static Annotations labels(Service service) {
    return service.getSpec().getAnnotations();
  }

  private void addOwn(Service service) {
    List<Route> routes = Route.of(labels(service));
    routes.forEach(route -> add(route, service, Optional.empty()));
    warningsByServiceId.put(service.getId(), Route.warnings(routes));
  }

  /** A released route yields to all others. */
  private void addReleased(ReleasedService release) {
    Service former = Service.newBuilder().setId(release.getServiceId()).setSpec(release.getSpec()).build();
    Route.of(labels(former)).stream().filter(route -> release.getNamesList().contains(route.name())).forEach(route -> {
      add(route, former, Optional.empty());
      if (entries.getLast().problem().isEmpty()) {
        released.add(route.name());
      } else {
        entries.removeLast();
      }
    });
  }

  /** Members may write any such label, so their hosts are checked here. */
  private void addTraefikRoutes(Service service, TraefikMiddlewares middlewares) {
    try {
      TraefikLabels.Result read = TraefikLabels.read(service, middlewares);
      warningsByServiceId.put(service.getId(), read.warnings());
      read.routes().forEach(route -> add(route, service, Teams.of(service, view)
          .filter(team -> team.getHostsList().stream().noneMatch(allowed -> HostNames.includes(allowed, route.host())))
          .map(team -> "add " + route.host() + " to the hosts of team " + team.getName() + " in the access policy")));
    } catch (IllegalArgumentException unknown) {
      unreadable.put(service, unknown.getMessage());
      TraefikLabels.guardedRoots(service)
          .forEach(root -> rejectedRoots.add(new Entry(root, service, List.of(), unknown.getMessage())));
    }
  }

  private void add(Route route, Service service, Optional<String> known) {
    Optional<String> network = network(service.getSpec());
    Optional<String> team = Teams.of(service, view).map(Team::getName);
    Optional<String> problem = known.or(() -> conflict(route, service, team))
        .or(() -> route.secrets().stream().filter(name -> secret(name).isEmpty()).findFirst()
            .map(name -> "there is no secret " + name + ": create it"))
        .or(() -> Optional.of("proxies reach tasks through an overlay network without IPsec, and the service has none: create "
            + "one (docker network create -d overlay NAME) and add --network NAME")
            .filter(_ -> network.isEmpty() && route.redirect().isEmpty()))
        .or(() -> purpose == Purpose.CHECK_WRITE ? Optional.empty() : redirectLoop(route)).or(() -> limit(team));
    // During an update that changes its networks, the service has tasks in both.
    List<String> networkIds = !route.redirect().isEmpty() ? List.of()
        : Stream.concat(network.stream(), network(service.getPreviousSpec()).stream()).distinct().toList();
    entries.add(new Entry(route, service, networkIds, problem.orElse("")));
    if (problem.isEmpty()) {
      served++;
      servedByHost.computeIfAbsent(route.host(), _ -> new ArrayList<>()).add(new Claim(route, service, team));
      team.ifPresent(name -> servedByTeam.merge(name, 1, Integer::sum));
    }
  }

  /** A host may have a thousand paths, so a pair without a conflict must cost little. */
  private Optional<String> conflict(Route route, Service service, Optional<String> team) {
    for (Claim other : servedByHost.getOrDefault(route.host(), List.of())) {
      if (other.route().path().equals(route.path())
          && !(purpose == Purpose.CHECK_WRITE && RouteHandover.areSiblings(service, other.service(), view))) {
        return Optional.of(nameFor(team, other) + " has " + route.name() + " already: remove it there first");
      }
      if (team.isPresent() && other.team().isPresent() && !team.equals(other.team())) {
        return Optional.of("another team has routes for " + route.host() + ": a host belongs to one team");
      }
      if (!route.cert().isEmpty() && !other.route().cert().isEmpty() && !route.cert().equals(other.route().cert())
          && (purpose == Purpose.CHECK_DEPLOY || !RouteHandover.areSiblings(service, other.service(), view))) {
        return Optional.of(nameFor(team, other) + " has another cert= for " + route.host() + ": a host has one certificate");
      }
    }
    return Optional.empty();
  }

  /** Members do not get the names of other teams' services. */
  private static String nameFor(Optional<String> team, Claim other) {
    return team.isEmpty() || team.equals(other.team()) ? "service " + labels(other.service()).getName() : "another service";
  }

  /** Served routes have no loop, so following them ends. A plain redirect to its own host leads to HTTPS. */
  private Optional<String> redirectLoop(Route route) {
    Optional<String> target = redirectTarget(route);
    while (target.isPresent() && !target.get().equals(route.host())) {
      target = servedByHost.getOrDefault(target.get(), List.of()).stream().map(Claim::route)
          .filter(other -> other.path().equals(route.path())).findFirst().flatMap(RouteTable::redirectTarget);
    }
    return target.map(_ -> route.redirect() + " redirects back to " + route.host() + ": remove one redirect=");
  }

  private static Optional<String> redirectTarget(Route route) {
    return Optional.of(route.redirect()).filter(host -> !host.isEmpty() && !host.equals(route.host()));
  }

  private Optional<String> limit(Optional<String> team) {
    if (served >= RouteProxy.MAX_ROUTES) {
      return Optional.of("a swarm may have at most " + RouteProxy.MAX_ROUTES + " routes: remove some, or use a wildcard");
    }
    return team.filter(name -> servedByTeam.getOrDefault(name, 0) >= MAX_ROUTES_PER_TEAM
            && Teams.policy(view).orElseThrow().message().getTeamsCount() > 1)
        .map(name -> "team " + name + " may have at most " + MAX_ROUTES_PER_TEAM + " routes: remove some, or use a wildcard");
  }

  /** The first overlay network of the spec, or its first encrypted one. */
  private Optional<String> network(ServiceSpec spec) {
    return NetworkTraits.requestedBy(spec).stream()
        .map(NetworkAttachmentConfig::getTarget).flatMap(id -> view.get(Table.NETWORK, id).stream())
        .filter(network -> NetworkTraits.overlay(network)
            && !(NetworkTraits.encrypted(network) && network.hasDriverState() && !NetworkTraits.tunnelled(network)))
        .min(Comparator.comparing(network -> !NetworkTraits.encrypted(network))).map(Network::getId);
  }

  public Optional<Secret> secret(String name) {
    return new StoredObjects(view).secretNamed(name);
  }

  public DoorSettings settings() {
    return settings;
  }

  public List<Entry> entries() {
    return List.copyOf(entries);
  }

  public List<Entry> served() {
    return entries.stream().filter(entry -> entry.problem().isEmpty()).toList();
  }

  /** Whether the route is only kept for a {@link RouteHandover}. */
  public boolean isReleased(Route route) {
    return released.contains(route.name());
  }

  /** The unserved copies of the routes that this service and another of its stack both have. */
  public List<Entry> sharedInStack(String serviceId) {
    return entries.stream().filter(copy -> !copy.problem().isEmpty() && owner(copy.route())
        .filter(owner -> owner.getId().equals(serviceId) || copy.service().getId().equals(serviceId))
        .filter(owner -> RouteHandover.areSiblings(owner, copy.service(), view)).isPresent()).toList();
  }

  private Optional<Service> owner(Route route) {
    return servedByHost.getOrDefault(route.host(), List.of()).stream()
        .filter(claim -> claim.route().path().equals(route.path()) && !isReleased(route)).map(Claim::service).findFirst();
  }

  /** The hosts that have a served route, by name. */
  public SortedMap<String, RouteHost> hosts() {
    return hosts;
  }

  /** The services whose labels for Traefik are not understood, with the reason. */
  public Map<Service, String> unreadable() {
    return Map.copyOf(unreadable);
  }

  /** Names likely mistakes in its label, or the Traefik labels without which the service is served. */
  public List<String> warnings(Service service) {
    return warningsByServiceId.getOrDefault(service.getId(), List.of());
  }

  /** The networks that proxies have to be in. */
  public SortedSet<String> networkIds() {
    SortedSet<String> ids = new TreeSet<>();
    served().forEach(entry -> ids.addAll(entry.networkIds()));
    return ids;
  }
}
