package io.swarmd.dispatcher.network;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.RouteAccess;
import io.swarmd.api.v1.RouteTarget;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.rollout.ServingVersion;
import io.swarmd.model.route.Header;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteHost;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.route.RouteTargets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The routes, certificates and settings that proxies need. Only nodes with a proxy get them (docs/reference/routes.md, 2.2). */
final class ProxyItems {

  /**
   * A digest that no header has. It marks a route as protected for nodes that do not look at {@link RouteAccess}: those of 0.7
   * would save its passwords on disk, and a worker that was left far behind would admit everybody.
   */
  private static final String NO_LOGIN = "0".repeat(64);

  private final Topics topics;
  private Map<String, RouteHost> hosts = Map.of();

  private final Map<String, List<RouteItem>> routesByService = new HashMap<>();

  /** A published route, which changes with the tasks of other versions. */
  private record RouteItem(Route route, DoorRoute.Builder item, RouteTargets targets) {

    /** Returns whether the item has changed. */
    boolean update(String taskId, StoreView view) {
      RouteTarget usual = targets.usual(route);
      RouteTarget target =
          view.get(Table.TASK, taskId).filter(TaskStates::onAgent).map(task -> targets.of(route, task, view)).orElse(usual);
      if (target.equals(item.getTaskTargetsOrDefault(taskId, usual))) {
        return false;
      }
      if (target.equals(usual)) {
        item.removeTaskTargets(taskId);
      } else {
        item.putTaskTargets(taskId, target);
      }
      return true;
    }

    NetworkChange toChange() {
      return NetworkChange.newBuilder().setRoute(item).build();
    }
  }

  ProxyItems(Topics topics) {
    this.topics = topics;
  }

  static boolean areChangedBy(Change<?> change, StoreView after) {
    return ProxySecrets.is(change.object()) || RouteTable.isChangedBy(change, after);
  }

  void apply(List<? extends Change<?>> changes, StoreView after) {
    List<Optional<String>> changedHosts =
        changes.stream().filter(change -> areChangedBy(change, after)).map(change -> ProxySecrets.hostOf(change.id())).toList();
    if (changedHosts.contains(Optional.empty())) {
      replace(after);
    }
    changedHosts.forEach(name -> name.map(hosts::get).flatMap(host -> certificate(host, after))
        .ifPresent(item -> topics.publish(topics.proxy(), item, false)));
    for (Change<?> change : changes) {
      if (change.object() instanceof Task task) {
        updateTargets(task, after);
      }
    }
  }

  private void updateTargets(Task task, StoreView view) {
    for (RouteItem route : routesByService.getOrDefault(task.getServiceId(), List.of())) {
      if (route.update(task.getId(), view)) {
        topics.publish(topics.proxy(), route.toChange(), false);
      }
    }
  }

  /** While the settings are unreadable, the published items stay as they are. A manager that has none uses the defaults. */
  void replace(StoreView view) {
    UnreadableRecordException.skipping(() -> RouteTable.of(view))
        .or(() -> topics.proxy().items().all().isEmpty() ? Optional.of(RouteTable.withDefaultSettings(view)) : Optional.empty())
        .ifPresent(table -> replace(table, view));
  }

  private void replace(RouteTable table, StoreView view) {
    hosts = table.hosts();
    routesByService.clear();
    List<NetworkChange> items = new ArrayList<>(List.of(config(table.settings(), view)));
    Map<Service, RouteTargets> targets = new HashMap<>();
    for (RouteHost host : hosts.values()) {
      for (RouteTable.Entry path : host.paths()) {
        items.add(addRoute(path, host, targets.computeIfAbsent(path.service(), RouteTargets::new), view));
      }
      certificate(host, view).ifPresent(items::add);
    }
    Set<NetworkChange> kept = items.stream().map(Removals::of).collect(Collectors.toSet());
    topics.proxy().items().all().stream().map(Removals::of).filter(removal -> !kept.contains(removal)).toList()
        .forEach(removal -> topics.publish(topics.proxy(), removal, false));
    items.forEach(item -> topics.publish(topics.proxy(), item, false));
  }

  private static NetworkChange config(DoorSettings settings, StoreView view) {
    DoorKeys keys = UnreadableRecordException.skipping(() -> ProxySecrets.keys(view.get(Table.SECRET, ProxySecrets.KEYS)))
        .orElse(DoorKeys.getDefaultInstance());
    return NetworkChange.newBuilder().setDoor(DoorConfig.newBuilder().setThumbprint(keys.getThumbprint())
        .setDefaultCertificate(keys.getDefaultCertificate().getPem()).addAllTrustedProxies(settings.getTrustedProxiesList())
        .setHttpsPort(RouteProxy.ports(settings).getLast()).setHttpPort(RouteProxy.ports(settings).getFirst())
        .setHealthPath(settings.getRouteHealthPath())
        .addAllProxyProtocolFrom(settings.getProxyProtocolFromList())).build();
  }

  private NetworkChange addRoute(RouteTable.Entry entry, RouteHost host, RouteTargets targets, StoreView view) {
    RouteItem route = new RouteItem(entry.route(), route(entry, host), targets);
    view.find(Index.TASK_BY_SERVICE, entry.service().getId()).forEach(task -> route.update(task.getId(), view));
    routesByService.computeIfAbsent(entry.service().getId(), _ -> new ArrayList<>()).add(route);
    return route.toChange();
  }

  private boolean isPlain(String hostName) {
    return hosts.containsKey(hostName) && !hosts.get(hostName).hasTls();
  }

  private DoorRoute.Builder route(RouteTable.Entry entry, RouteHost host) {
    Route route = entry.route();
    DoorRoute.Builder item = DoorRoute.newBuilder().setName(route.name())
        .setServiceId(entry.service().getId()).addAllNetworkIds(entry.networkIds()).setPort(entry.port()).setStrip(route.strip())
        .setPlain(route.plain()).setH2C(route.h2c()).setRedirect(route.redirect())
        .setRedirectsToPlain(isPlain(route.redirect()) && !route.redirect().equals(route.host()))
        .setHsts(host.hsts() && !route.plain()).setLog(route.options().log()).setCompress(route.options().compress())
        .setWatched(ServingVersion.overlaps(entry.service()))
        .addAllRequestHeaders(route.options().requestHeaders().stream().map(Header::toWire).toList())
        .addAllResponseHeaders(route.options().responseHeaders().stream().map(Header::toWire).toList());
    // A redirect reaches no task and may be plain, so it asks for no password.
    RouteAccess access =
        route.redirect().isEmpty() ? host.access() : host.access().toBuilder().clearLogins().clearHashedUsers().build();
    if (access.getAllowedCount() > 0 || access.getHashedUsersCount() > 0) {
      item.setAccess(access).addLogins(NO_LOGIN);
    } else {
      item.addAllLogins(access.getLoginsList());
    }
    return item;
  }

  private static Optional<NetworkChange> certificate(RouteHost host, StoreView view) {
    return UnreadableRecordException.skipping(() -> host.served(view)).flatMap(served -> served).filter(_ -> host.hasTls())
        .map(chain -> NetworkChange.newBuilder().setCertificate(DoorCertificate.newBuilder().setHost(host.name())
            .setPem(chain.getPem()).setOrdered(host.hasManagedCertificate())).build());
  }
}
