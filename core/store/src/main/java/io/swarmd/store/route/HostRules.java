package io.swarmd.store.route;

import io.swarmd.api.Secret;
import io.swarmd.api.v1.RouteAccess;
import io.swarmd.api.v1.Team;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.Passwords;
import io.swarmd.model.route.Route;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.StoredObjects;
import io.swarmd.store.access.Teams;
import io.swarmd.store.route.RouteTable.Entry;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups routes into hosts, and closes the paths that a host's access rules cannot protect. Pure. */
final class HostRules {

  /** @param problem why it is unreadable; else empty */
  private record PasswordFile(Optional<Passwords> passwords, Optional<String> problem) {}

  private final StoreView view;
  private final Map<String, List<Entry>> claimsByHost;
  private final Map<String, PasswordFile> passwordFiles = new HashMap<>();
  private final Map<String, List<Entry>> rootsByHost;

  /** @param claims all routes, each with the problem that it has by itself */
  HostRules(List<Entry> claims, StoreView view) {
    this.view = view;
    this.claimsByHost = byHost(claims.stream());
    this.rootsByHost = byHost(claims.stream().filter(claim -> claim.route().path().isEmpty()));
  }

  private static Map<String, List<Entry>> byHost(Stream<Entry> entries) {
    return entries.collect(Collectors.groupingBy(entry -> entry.route().host()));
  }

  /** The entry, with a problem if it has to stay closed. */
  Entry checked(Entry entry) {
    return !isServed(entry) ? entry : root(entry.route().host()).flatMap(root -> whyClosed(entry.route(), root))
        .map(problem -> new Entry(entry.route(), entry.service(), entry.networkIds(), problem)).orElse(entry);
  }

  /** The root's own problem is not repeated, as the owner of a path may not see that service. */
  private Optional<String> whyClosed(Route route, Entry root) {
    Route guard = root.route();
    Optional<String> unreadable = passwordFile(guard).problem();
    if (route.path().isEmpty()) {
      return unreadable;
    }
    if (!isServed(root) || unreadable.isPresent()) {
      return Optional.of("route " + guard.name() + " restricts access to this host and is not served: fix that route first");
    }
    boolean hasPassword = !guard.users().isEmpty() || !guard.options().hashedUsers().isEmpty();
    if (hasPassword && !guard.plain() && route.plain() && route.redirect().isEmpty()) {
      return Optional.of("the password of " + guard.name() + " would be sent without TLS: remove plain");
    }
    return Optional.empty();
  }

  /** The route whose access rules apply to the host. */
  private Optional<Entry> root(String host) {
    return rootAt(host, host).or(() -> wildcardOf(host).flatMap(wildcard -> rootAt(wildcard, host)));
  }

  private Optional<Entry> rootAt(String name, String host) {
    List<Entry> roots = rootsByHost.getOrDefault(name, List.of());
    return roots.stream().filter(HostRules::isServed).findFirst()
        .or(() -> roots.stream().filter(root -> root.route().restrictsAccess() && mayClose(root, host)).findFirst());
  }

  /** A rejected route must not let a team close another owner's host. */
  private boolean mayClose(Entry root, String host) {
    Set<String> owners = teams(claimsByHost.get(host).stream().filter(HostRules::isServed));
    return Teams.of(root.service(), view).map(team -> owners.isEmpty()
        ? team.getHostsList().stream().anyMatch(allowed -> HostNames.includes(allowed, root.route().host()))
        : owners.contains(team.getName())).orElse(true);
  }

  private Set<String> teams(Stream<Entry> entries) {
    return entries.flatMap(entry -> Teams.of(entry.service(), view).stream()).map(Team::getName).collect(Collectors.toSet());
  }

  private static Optional<String> wildcardOf(String host) {
    int dot = host.indexOf('.');
    return dot < 0 || HostNames.isWildcard(host) ? Optional.empty() : Optional.of("*" + host.substring(dot));
  }

  private static boolean isServed(Entry entry) {
    return entry.problem().isEmpty();
  }

  private PasswordFile passwordFile(Route route) {
    return passwordFiles.computeIfAbsent(route.users(), name -> {
      try {
        return new PasswordFile(secret(name).map(file -> Passwords.read(file.getSpec().getData().toByteArray())),
            Optional.empty());
      } catch (IllegalArgumentException unreadable) {
        return new PasswordFile(Optional.empty(), Optional.of("secret " + name + " " + unreadable.getMessage()));
      }
    });
  }

  private Optional<Secret> secret(String name) {
    return name.isEmpty() ? Optional.empty() : new StoredObjects(view).secretNamed(name);
  }

  /** @param served the routes that are left after {@link #checked} */
  SortedMap<String, RouteHost> hosts(List<Entry> served) {
    Map<String, List<Entry>> paths = byHost(served.stream());
    SortedMap<String, RouteHost> hosts = new TreeMap<>();
    paths.forEach((name, own) -> hosts.put(name, host(name, own,
        wildcardOf(name).filter(wildcard -> sharesCertificate(paths.getOrDefault(wildcard, List.of()), own)))));
    return Collections.unmodifiableSortedMap(hosts);
  }

  private boolean sharesCertificate(List<Entry> wildcard, List<Entry> host) {
    return wildcard.stream().anyMatch(path -> !path.route().plain())
        && teams(Stream.concat(wildcard.stream(), host.stream())).size() <= 1;
  }

  private RouteHost host(String name, List<Entry> paths, Optional<String> wildcard) {
    Optional<Route> root = root(name).map(Entry::route);
    Optional<Passwords> passwords = root.flatMap(route -> passwordFile(route).passwords());
    RouteAccess.Builder access = RouteAccess.newBuilder();
    root.map(Route::options).ifPresent(given -> access.addAllAllowed(given.allowed()).addAllHashedUsers(given.hashedUsers()));
    passwords.ifPresent(file -> access.addAllLogins(file.logins()).addAllHashedUsers(file.hashedUsers()));
    boolean hsts = Stream.concat(root.stream(), paths.stream().map(Entry::route)).anyMatch(route -> route.options().hsts());
    Optional<Secret> certificate = paths.stream().flatMap(path -> secret(path.route().cert()).stream()).findFirst();
    return new RouteHost(name, List.copyOf(paths), access.build(), hsts, certificate, wildcard);
  }
}
