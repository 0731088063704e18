package io.swarmd.routes;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.RouteCheck;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.CertificateStatus;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.ProxyReports;
import io.swarmd.store.route.RouteHost;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.route.RouteTargets;
import io.swarmd.store.rules.ReadinessGate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the health of each route. Each problem includes its fix (docs/reference/route-status.md). Pure. */
public final class RouteHealth {

  static final String TASK_PORT = "task port";

  private final StoreView view;
  private final Instant now;
  private final RouteTable table;
  private final ProxyReports reports;
  private final ProxyHealth proxies;
  private final Map<List<Integer>, RouteCheck> portChecks = new HashMap<>();
  private final Map<String, List<Task>> tasksByService = new HashMap<>();
  private final Map<Service, RouteTargets> targetsByService = new HashMap<>();

  /** Without reports, so no route passes all checks. */
  public RouteHealth(StoreView view, Instant now) {
    this(view, now, ProxyReports.NONE);
  }

  public RouteHealth(StoreView view, Instant now, ProxyReports reports) {
    this.view = view;
    this.now = now;
    this.table = RouteTable.of(view);
    this.reports = reports;
    this.proxies = new ProxyHealth(view, reports, now);
  }

  /** Warnings for the deploy of a service. */
  public static Stream<String> advice(Service service, StoreView view) {
    return Index.SERVICE_BY_ROUTE.keys().apply(service).isEmpty() ? Stream.empty()
        : UnreadableRecordException.skipping(() -> DeployAdvice.of(service, view)).orElse(List.of()).stream();
  }

  /** In the order of their names. */
  public List<RouteStatus> routes() {
    List<RouteStatus> all = new ArrayList<>();
    table.entries().stream().filter(entry -> view.get(Table.SERVICE, entry.service().getId()).isPresent())
        .forEach(entry -> all.add(status(entry)));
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
    status.addAllWarnings(table.warnings(entry.service()));
    if (table.isReleased(route)) {
      status.addWarnings(route.name() + " was removed from the service, and is served until the stack deploy is complete");
    }
    List<Integer> ports = RouteProxy.ports(table.settings());
    if (!route.host().startsWith("*")) {
      status.setUrl(url(route, ports));
    }
    add(status, "published port", ReasonCode.OTHER,
        portChecks.computeIfAbsent(route.plain() ? ports.subList(0, 1) : ports, used -> PublishedPortCheck.of(used, view)));
    add(status, "proxy", ReasonCode.OTHER, proxies.check(entry));
    addTasks(entry, status);
    add(status, "certificate", ReasonCode.CERTIFICATE, route.plain() ? RouteChecks.ok("not needed") : certificate(route, status));
    return reports.addTo(status.build());
  }

  private static String url(Route route, List<Integer> ports) {
    int port = route.plain() ? ports.getFirst() : ports.getLast();
    boolean isDefault = port == (route.plain() ? RouteProxy.HTTP : RouteProxy.HTTPS);
    return (route.plain() ? "http://" : "https://") + route.host() + (isDefault ? "" : ":" + port) + route.path();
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
    if (!entry.route().redirect().isEmpty()) {
      add(status, TASK_PORT, ReasonCode.OTHER, RouteChecks.ok("not needed"));
      return;
    }
    // The entry of a released route has only a part of the service.
    Service service = view.get(Table.SERVICE, entry.service().getId()).orElseThrow();
    List<Task> tasks = tasksByService.computeIfAbsent(service.getId(), _ -> servingTasks(service));
    status.setTasks(tasks.size());
    if (tasks.isEmpty()) {
      add(status, TASK_PORT, ReasonCode.ROUTE_WITHOUT_TASK, isStarting(service) ? RouteChecks.unknown("a task is starting")
          : RouteChecks.failed(ReasonCode.ROUTE_WITHOUT_TASK + "see \"docker service ps " + status.getServiceName() + "\""));
    } else {
      TaskPortCheck port = portCheck(entry, tasks);
      RouteCheck check = port.of(status.getName(), status.getServiceName());
      if (check.getState() == RouteCheck.State.FAILED && status.getProblem().isEmpty()) {
        port.failingSince(status.getName()).ifPresent(status::setSince);
      }
      add(status, TASK_PORT, port.reason(), check);
    }
  }

  /** While versions with different ports serve, the route's own port is the one in question. */
  private TaskPortCheck portCheck(RouteTable.Entry entry, List<Task> tasks) {
    RouteTargets targets = targetsByService.computeIfAbsent(entry.service(), RouteTargets::new);
    Map<Integer, List<Task>> byPort =
        tasks.stream().collect(Collectors.groupingBy(task -> targets.of(entry.route(), task, view).getPort()));
    int port = byPort.containsKey(entry.port()) ? entry.port() : Collections.min(byPort.keySet());
    return new TaskPortCheck(byPort.get(port), port, proxies.reports(), now);
  }

  private List<Task> servingTasks(Service service) {
    return ReadinessGate.withTraffic(view.find(Index.TASK_BY_SERVICE, service.getId()), service, view);
  }

  /** Whether a deploy has just created a task. Restarts after failures do not count. */
  private boolean isStarting(Service service) {
    List<Task> current = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> task.getSpecVersion().equals(service.getSpecVersion())).toList();
    return current.stream().noneMatch(TaskStates::terminal) && current.stream().anyMatch(task -> TaskStates.wanted(task)
        && now.isBefore(WireTime.instant(task.getMeta().getCreatedAt()).plus(TaskPortCheck.START_PERIOD)));
  }

  private RouteCheck certificate(Route route, RouteStatus.Builder status) {
    RouteHost host = table.hosts().get(route.host());
    if (host.hasManagedCertificate() && view.get(Table.SECRET, ProxySecrets.idOf(host.name())).isEmpty()) {
      return RouteChecks.unknown("no certificate yet");
    }
    return CertificateStatus.add(host, view, now, status).map(RouteChecks::failed)
        .orElseGet(() -> RouteChecks.ok("from " + status.getIssuer()));
  }
}
