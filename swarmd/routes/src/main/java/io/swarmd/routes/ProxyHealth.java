package io.swarmd.routes;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.RouteCheck;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.route.HaproxyInstallation;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.LastProxy;
import io.swarmd.store.route.ProxyReports;
import io.swarmd.store.route.RouteTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Whether proxies can run, and what their nodes have checked (docs/reference/route-status.md, 1). Pure. */
final class ProxyHealth {

  private static final int MAX_NODES = 5;
  private static final Duration START_PERIOD = Duration.ofSeconds(30);

  private final StoreView view;
  private final List<Task> proxies;
  private final List<Running> running;
  private final Optional<RouteCheck> withoutProxy;

  private record Running(Task task, Node node, ProxyChecks checks) {

    RouteCheck check(String routeName) {
      RouteCheck check = checks.getRoutesOrDefault(routeName, RouteChecks.unknown("the proxy is not checked yet"));
      return check.toBuilder().setDetail("node " + NodeName.of(node) + ": " + check.getDetail()).build();
    }
  }

  ProxyHealth(StoreView view, ProxyReports reports, Instant now) {
    this.view = view;
    Optional<Service> service = RouteTable.proxy(view);
    this.proxies = service.stream().flatMap(proxy -> view.find(Index.TASK_BY_SERVICE, proxy.getId()).stream()).toList();
    this.running = proxies.stream().filter(RouteProxy::isOpen).flatMap(task -> view.get(Table.NODE, task.getNodeId())
        .filter(node -> !NodeFitness.down(node))
        .map(node -> new Running(task, node, reports.checks(task.getId()).orElse(ProxyChecks.getDefaultInstance()))).stream())
        .toList();
    boolean isNew = service.stream()
        .allMatch(proxy -> now.isBefore(WireTime.instant(proxy.getMeta().getCreatedAt()).plus(START_PERIOD)));
    this.withoutProxy = running.isEmpty() ? Optional.of(explainAbsence(isNew)) : Optional.empty();
  }

  private RouteCheck explainAbsence(boolean isNew) {
    List<String> obstacles = obstacles(view);
    if (!obstacles.isEmpty()) {
      return RouteChecks.failed(obstacles.getFirst());
    }
    Optional<String> error = proxies.stream().filter(task -> !task.getStatus().getErr().isEmpty())
        .max(Comparator.comparingLong(task -> task.getMeta().getVersion().getIndex())).map(task -> task.getStatus().getErr());
    String text = "no proxy is running" + error.map(": "::concat).orElse(" yet") + "; see \"docker service ps " + RouteProxy.NAME
        + "\"";
    return isNew && error.isEmpty() ? RouteChecks.unknown(text) : RouteChecks.failed(text);
  }

  /** Why nodes that should run a proxy cannot. */
  static List<String> obstacles(StoreView view) {
    ServiceConstraints constraints = ServiceConstraints.of(RouteTable.proxySpec(view).getTask());
    List<Node> nodes = view.all(Table.NODE).stream().filter(NodeFitness::holdsGlobalTasks).filter(constraints::met).toList();
    if (nodes.isEmpty() && LastProxy.onDrainedNodes(view).findAny().isEmpty()) {
      return List.of("no active node can run a proxy: activate a manager, or choose other nodes with \"docker service "
          + "update --constraint-rm node.role==manager " + RouteProxy.NAME + "\"");
    }
    // A stock Docker Engine cannot run a proxy, whatever is installed there.
    List<Node> own = nodes.stream().filter(node -> NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE).toList();
    return (own.isEmpty() ? nodes : own).stream().flatMap(node -> HaproxyInstallation.problemOf(node).stream()).sorted()
        .limit(MAX_NODES).toList();
  }

  /** The obstacles that are no problem of a route, because another node runs a proxy. */
  List<String> nodeWarnings() {
    return running.isEmpty() ? List.of() : obstacles(view);
  }

  List<ProxyChecks> reports() {
    return running.stream().map(Running::checks).toList();
  }

  RouteCheck check(RouteTable.Entry entry) {
    return withoutProxy.or(() -> missingAddress(entry))
        .or(() -> RouteChecks.worst(running.stream().map(proxy -> proxy.check(entry.route().name()))))
        .orElseGet(() -> RouteChecks.ok("served by " + running.size() + (running.size() == 1 ? " proxy" : " proxies")));
  }

  private Optional<RouteCheck> missingAddress(RouteTable.Entry entry) {
    return entry.networkIds().stream().limit(1).filter(id -> !running.stream().allMatch(proxy -> isIn(proxy.task(), id)))
        .findFirst().map(_ -> RouteChecks.failed(
            "a proxy is waiting for an address in the service's network: if this persists, choose a larger subnet"));
  }

  private static boolean isIn(Task proxy, String networkId) {
    return proxy.getNetworksList().stream().anyMatch(attachment -> attachment.getNetwork().getId().equals(networkId));
  }

  /** Warns if all routes depend on one node although the swarm has others. Stock Docker Engines cannot run a proxy. */
  Optional<String> singleProxyWarning() {
    List<String> nodeIds = running.stream().map(proxy -> proxy.node().getId()).distinct().toList();
    if (nodeIds.size() != 1) {
      return Optional.empty();
    }
    Node node = view.get(Table.NODE, nodeIds.getFirst()).orElseThrow();
    if (NodeFitness.drained(node)) {
      return Optional.of(LastProxy.drainWarning(node, view));
    }
    boolean hasOtherNodes = view.all(Table.NODE).stream()
        .anyMatch(other -> !other.getId().equals(node.getId()) && NetworkCarrier.of(other) != NetworkCarrier.DOCKER_ENGINE);
    return !hasOtherNodes ? Optional.empty() : Optional.of(
        "only node " + NodeName.of(node) + " runs a proxy, and all routes fail if it stops; " + LastProxy.advice(view));
  }
}
