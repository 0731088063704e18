package io.swarmd.routes;

import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.route.RouteSecrets;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.LastProxy;
import io.swarmd.store.route.RouteTable;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the health of each route. Each problem includes its fix (docs/reference/routes.md, 6). Pure. */
public final class RouteHealth {

  /** Nobody renews a user's own certificate. */
  private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

  private final StoreView view;
  private final Instant now;
  private final RouteTable table;
  private final Map<String, String> certificates;
  private final List<Task> proxies;

  public RouteHealth(StoreView view, Instant now) {
    this.view = view;
    this.now = now;
    this.table = RouteTable.of(view);
    this.certificates = table.certificates();
    this.proxies = RouteTable.proxy(view).stream().flatMap(proxy -> view.find(Index.TASK_BY_SERVICE, proxy.getId()).stream())
        .toList();
  }

  /** Warnings for the deploy of a service. */
  public static Stream<String> advice(Service service, StoreView view) {
    return UnreadableRecordException.skipping(() -> findWarnings(service, view)).orElseGet(Stream::empty);
  }

  private static Stream<String> findWarnings(Service service, StoreView view) {
    List<Route> routes = Route.of(service.getSpec().getAnnotations());
    if (routes.isEmpty()) {
      return Stream.empty();
    }
    boolean isFirstOrder = RouteTable.settings(view).getAcmeUrl().isEmpty()
        && routes.stream().anyMatch(route -> !route.plain() && route.cert().isEmpty() && !HostNames.isLocal(route.host()))
        && view.byIdPrefix(Table.SECRET, ProxySecrets.HOST_PREFIX).stream()
            .allMatch(stored -> ProxySecrets.certificate(Optional.of(stored)).getIssued().getAcmeUrl().isEmpty());
    Optional<String> noProxy = noNodeForProxies(view).filter(_ -> LastProxy.onDrainedNodes(view).findAny().isEmpty());
    return Stream.concat(noProxy.stream(), !isFirstOrder ? Stream.empty() : Stream.of(
        "certificates are ordered from Let's Encrypt; by using it you accept its terms: https://letsencrypt.org/repository/"));
  }

  private static Optional<String> noNodeForProxies(StoreView view) {
    ServiceConstraints constraints = ServiceConstraints.of(RouteTable.proxy(view).map(Service::getSpec)
        .orElseGet(() -> RouteProxy.spec(RouteTable.settings(view))).getTask());
    List<Node> nodes = view.all(Table.NODE).stream().filter(NodeFitness::holdsGlobalTasks).filter(constraints::met).toList();
    if (nodes.isEmpty()) {
      return Optional.of("no active node can run a proxy: activate a manager, or choose other nodes with \"docker service "
          + "update --constraint-rm node.role==manager " + RouteProxy.NAME + "\"");
    }
    return nodes.stream().anyMatch(node -> RouteProxy.canRunOn(node.getDescription())) ? Optional.empty()
        : Optional.of(RouteProxy.INSTALL + " on " + nodes.stream().map(NodeName::of).sorted().limit(5)
            .collect(Collectors.joining(", "))
            + ": routes need it");
  }

  /** In the order of their names. */
  public List<RouteStatus> routes() {
    Optional<String> proxyProblem = table.served().isEmpty() || proxies.stream().anyMatch(this::isOpen) ? Optional.empty()
        : noNodeForProxies(view).or(() -> Optional.of("no proxy is running" + lastError(proxies) + "; see \"docker service ps "
            + RouteProxy.NAME
            + "\""));
    List<RouteStatus> all = new ArrayList<>();
    table.entries().forEach(entry -> all.add(status(entry, proxyProblem)));
    table.unreadable().forEach((service, why) ->
        all.add(withProblem(of(service).setName("-"), ReasonCode.ROUTE_NOT_SERVED, ReasonCode.ROUTE_NOT_SERVED + why)));
    all.sort(Comparator.comparing(RouteStatus::getName).thenComparing(RouteStatus::getServiceName));
    return all;
  }

  /** Warns if all routes depend on one node although the swarm has others. Stock Docker Engines cannot run a proxy. */
  public Optional<String> singleProxyWarning() {
    List<String> nodeIds = proxies.stream().filter(this::isOpen).map(Task::getNodeId).distinct().toList();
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

  private boolean isOpen(Task proxy) {
    return RouteProxy.isOpen(proxy) && isOnLiveNode(proxy);
  }

  private boolean isOnLiveNode(Task task) {
    return view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent();
  }

  private static String lastError(List<Task> tasks) {
    return tasks.stream().filter(task -> !task.getStatus().getErr().isEmpty())
        .max(Comparator.comparingLong(task -> task.getMeta().getVersion().getIndex()))
        .map(task -> ": " + task.getStatus().getErr()).orElse(" yet");
  }

  private static RouteStatus.Builder of(Service service) {
    return RouteStatus.newBuilder().setServiceId(service.getId()).setServiceName(service.getSpec().getAnnotations().getName());
  }

  private RouteStatus status(RouteTable.Entry entry, Optional<String> proxyProblem) {
    Route route = entry.route();
    RouteStatus.Builder status = of(entry.service()).setName(route.name())
        .setTarget(route.redirect().isEmpty() ? "port " + entry.port() : "redirect to " + route.redirect());
    if (!entry.problem().isEmpty()) {
      return withProblem(status, ReasonCode.ROUTE_NOT_SERVED, ReasonCode.ROUTE_NOT_SERVED + entry.problem());
    }
    Optional<String> ofTasks = route.redirect().isEmpty() ? addTasks(entry, status) : Optional.empty();
    Optional<String> ofCertificate = route.plain() ? Optional.empty() : certificates.get(route.host()).isEmpty()
        ? addOrdered(route.host(), status) : addOwn(certificates.get(route.host()), status);
    ReasonCode taskReason = status.getTasks() == 0 ? ReasonCode.ROUTE_WITHOUT_TASK : ReasonCode.OTHER;
    return proxyProblem.map(text -> withProblem(status, ReasonCode.OTHER, text))
        .or(() -> ofTasks.map(text -> withProblem(status, taskReason, text)))
        .or(() -> ofCertificate.map(text -> withProblem(status, ReasonCode.CERTIFICATE, text))).orElseGet(status::build);
  }

  private static RouteStatus withProblem(RouteStatus.Builder status, ReasonCode reason, String text) {
    return status.setReason(reason.name()).setProblem(text).build();
  }

  private Optional<String> addTasks(RouteTable.Entry entry, RouteStatus.Builder status) {
    Service service = entry.service();
    status.setTasks((int) view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> task.getStatus().getState() == TaskState.RUNNING && TaskStates.wanted(task) && isOnLiveNode(task)
            && TaskRole.of(service, task).getsTraffic()).count());
    if (status.getTasks() == 0) {
      return Optional.of(ReasonCode.ROUTE_WITHOUT_TASK + "see \"docker service ps " + status.getServiceName() + "\"");
    }
    String networkId = entry.networkIds().getFirst();
    return proxies.stream().filter(this::isOpen).allMatch(proxy -> proxy.getNetworksList().stream()
        .anyMatch(attachment -> attachment.getNetwork().getId().equals(networkId))) ? Optional.empty()
        : Optional.of("a proxy is waiting for an address in the service's network: if this persists, choose a larger subnet");
  }

  private Optional<String> addOwn(String secret, RouteStatus.Builder status) {
    status.setIssuer("secret " + secret);
    try {
      Instant end = RouteSecrets.leaf(table.secret(secret).orElseThrow().getSpec().getData().toByteArray()).getNotAfter()
          .toInstant();
      status.setExpiresAt(WireTime.timestamp(end));
      return Optional.of("the certificate " + (end.isBefore(now) ? "has expired" : "expires soon") + ": update secret " + secret)
          .filter(_ -> end.isBefore(now.plus(EXPIRY_WARNING)));
    } catch (IllegalArgumentException unreadable) {
      return Optional.of("secret " + secret + " " + unreadable.getMessage());
    }
  }

  private Optional<String> addOrdered(String host, RouteStatus.Builder status) {
    Optional<Secret> secret = view.get(Table.SECRET, ProxySecrets.idOf(host));
    if (secret.filter(InternalRecord::isUnreadable).isPresent()) {
      return Optional.of(UnreadableRecordException.message(ProxySecrets.idOf(host)));
    }
    HostCertificate stored = ProxySecrets.certificate(secret);
    if (!stored.hasIssued()) {
      return Optional.of("no certificate yet");
    }
    IssuedChain issued = stored.getIssued();
    boolean isLocal = issued.getAcmeUrl().isEmpty();
    status.setIssuer(isLocal ? "swarm" : URI.create(issued.getAcmeUrl()).getHost()).setExpiresAt(issued.getNotAfter());
    if (HostNames.isLocal(host)) {
      return Optional.empty();
    }
    if (stored.hasNextTry() || (!isLocal && stored.getError().isEmpty())) {
      status.setNextTry(stored.hasNextTry() ? stored.getNextTry() : stored.getRenewAt());
    }
    String renewal = WireTime.instant(issued.getNotAfter()).isBefore(now) ? " has expired" : " is not renewed";
    String state = isLocal ? "no public " + ReasonCode.CERTIFICATE + " yet" : "the " + ReasonCode.CERTIFICATE + renewal;
    return stored.getError().isEmpty() ? Optional.of(state).filter(_ -> isLocal) : Optional.of(state + ": " + stored.getError());
  }
}
