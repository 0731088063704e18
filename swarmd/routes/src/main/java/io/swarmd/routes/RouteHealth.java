package io.swarmd.routes;

import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.api.v1.RouteCheck;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.route.RouteSecrets;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.ProxyReports;
import io.swarmd.store.route.RouteTable;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports the health of each route. Each problem includes its fix (docs/reference/route-status.md). Pure. */
public final class RouteHealth {

  /** Nobody renews a user's own certificate. */
  private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

  private final StoreView view;
  private final Instant now;
  private final RouteTable table;
  private final Map<String, String> certificates;
  private final ProxyReports reports;
  private final ProxyHealth proxies;
  private final Map<List<Integer>, RouteCheck> portChecks = new HashMap<>();
  private final Map<String, List<Task>> tasksByService = new HashMap<>();

  /** Without reports, so no route passes all checks. */
  public RouteHealth(StoreView view, Instant now) {
    this(view, now, ProxyReports.NONE);
  }

  public RouteHealth(StoreView view, Instant now, ProxyReports reports) {
    this.view = view;
    this.now = now;
    this.table = RouteTable.of(view);
    this.certificates = table.certificates();
    this.reports = reports;
    this.proxies = new ProxyHealth(view, reports, now);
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
    return Stream.concat(ProxyHealth.obstacles(view).stream(), !isFirstOrder ? Stream.empty() : Stream.of(
        "certificates are ordered from Let's Encrypt; by using it you accept its terms: https://letsencrypt.org/repository/"));
  }

  /** In the order of their names. */
  public List<RouteStatus> routes() {
    List<RouteStatus> all = new ArrayList<>();
    table.entries().forEach(entry -> all.add(status(entry)));
    table.unreadable().forEach((service, why) ->
        all.add(withProblem(of(service).setName("-"), ReasonCode.ROUTE_NOT_SERVED, ReasonCode.ROUTE_NOT_SERVED + why)));
    all.sort(Comparator.comparing(RouteStatus::getName).thenComparing(RouteStatus::getServiceName));
    return all;
  }

  public Optional<String> singleProxyWarning() {
    return proxies.singleProxyWarning();
  }

  /** Of nodes that cannot run their proxy, while others do. */
  List<String> nodeWarnings() {
    return proxies.nodeWarnings();
  }

  private static RouteStatus.Builder of(Service service) {
    return RouteStatus.newBuilder().setServiceId(service.getId()).setServiceName(service.getSpec().getAnnotations().getName());
  }

  private RouteStatus status(RouteTable.Entry entry) {
    Route route = entry.route();
    RouteStatus.Builder status = of(entry.service()).setName(route.name())
        .setTarget(route.redirect().isEmpty() ? "port " + entry.port() : "redirect to " + route.redirect());
    if (!entry.problem().isEmpty()) {
      return withProblem(status, ReasonCode.ROUTE_NOT_SERVED, ReasonCode.ROUTE_NOT_SERVED + entry.problem());
    }
    List<Integer> ports = RouteProxy.ports(table.settings());
    add(status, "published port", ReasonCode.OTHER,
        portChecks.computeIfAbsent(route.plain() ? ports.subList(0, 1) : ports, used -> PublishedPortCheck.of(used, view)));
    add(status, "proxy", ReasonCode.OTHER, proxies.check(entry));
    addTasks(entry, status);
    add(status, "certificate", ReasonCode.CERTIFICATE, route.plain() ? RouteChecks.ok("not needed") : certificate(route, status));
    return reports.addTo(status.build());
  }

  /** The first failed check is the route's problem. */
  private static void add(RouteStatus.Builder status, String name, ReasonCode reason, RouteCheck check) {
    status.addChecks(check.toBuilder().setName(name));
    if (check.getState() == RouteCheck.State.FAILED && status.getProblem().isEmpty()) {
      status.setReason(reason.name()).setProblem(check.getDetail());
    }
  }

  private static RouteStatus withProblem(RouteStatus.Builder status, ReasonCode reason, String text) {
    return status.setReason(reason.name()).setProblem(text).build();
  }

  private void addTasks(RouteTable.Entry entry, RouteStatus.Builder status) {
    String name = "task port";
    if (!entry.route().redirect().isEmpty()) {
      add(status, name, ReasonCode.OTHER, RouteChecks.ok("not needed"));
      return;
    }
    List<Task> tasks = tasksByService.computeIfAbsent(entry.service().getId(), _ -> servingTasks(entry.service()));
    status.setTasks(tasks.size());
    if (tasks.isEmpty()) {
      add(status, name, ReasonCode.ROUTE_WITHOUT_TASK, isStarting(entry.service()) ? RouteChecks.unknown("a task is starting")
          : RouteChecks.failed(ReasonCode.ROUTE_WITHOUT_TASK + "see \"docker service ps " + status.getServiceName() + "\""));
    } else {
      TaskPortCheck port = new TaskPortCheck(tasks, entry.port(), proxies.reports(), now);
      add(status, name, port.isClosed() ? ReasonCode.ROUTE_PORT_CLOSED : ReasonCode.OTHER,
          port.of(status.getName(), status.getServiceName()));
    }
  }

  private List<Task> servingTasks(Service service) {
    return view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> task.getStatus().getState() == TaskState.RUNNING && TaskStates.wanted(task)
            && TaskRole.of(service, task).getsTraffic())
        .filter(task -> view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent()).toList();
  }

  /** Whether a deploy has just created a task. Restarts after failures do not count. */
  private boolean isStarting(Service service) {
    List<Task> current = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> task.getSpecVersion().equals(service.getSpecVersion())).toList();
    return current.stream().noneMatch(TaskStates::terminal) && current.stream().anyMatch(task -> TaskStates.wanted(task)
        && now.isBefore(WireTime.instant(task.getMeta().getCreatedAt()).plus(TaskPortCheck.START_PERIOD)));
  }

  private RouteCheck certificate(Route route, RouteStatus.Builder status) {
    return (certificates.get(route.host()).isEmpty() ? addOrdered(route.host(), status)
        : addOwn(certificates.get(route.host()), status)).map(RouteChecks::failed)
        .orElseGet(() -> RouteChecks.ok("from " + status.getIssuer()));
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
