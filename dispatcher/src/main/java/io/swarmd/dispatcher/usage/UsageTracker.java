package io.swarmd.dispatcher.usage;

import io.swarmd.api.Task;
import io.swarmd.api.v1.FailedPage;
import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.api.v1.ReportUsageResponse;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.api.v1.UsageOf;
import io.swarmd.api.v1.UsagePoint;
import io.swarmd.api.v1.User;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.access.Rights;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.scaling.TaskUse;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.VisibleObjects;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps the latest metrics of each task, and 15 minutes of sums for each service and node
 * (docs/reference/dispatch/resource-usage.md, 14.2). Nodes report to the leader only, so on other managers the metrics expire.
 * Thread-safe; its state belongs to one event loop.
 */
public final class UsageTracker implements TaskUse {

  private static final Duration STEP = Duration.ofSeconds(10);
  /** Two reports may get lost. */
  private static final Duration EXPIRY = Duration.ofSeconds(35);
  private static final Duration HISTORY = Duration.ofMinutes(15);

  private final Environment environment;
  private final EventLoop loop;
  private final Store store;
  private final StoredPolicy policy = new StoredPolicy();
  private final RequestTracker requests;
  private final StackRequests stackRequests;
  private final ProxyTracker proxies;
  private final Map<String, NodeReport> nodes = new HashMap<>();
  private final TimeSeries serviceSeries = new TimeSeries();
  private final TimeSeries nodeSeries = new TimeSeries();
  private final RecentUse recent;
  private boolean scheduled;

  /**
   * The last report of a node.
   *
   * @param clockNanos by the node's clock
   * @param receivedNanos by this manager's
   */
  private record NodeReport(long clockNanos, long receivedNanos, Map<String, Measured> tasks, Optional<HostUsage> host) {}

  private record Measured(String taskId, String serviceId, String nodeId, TaskCounters counters, Rates rates) {}

  /** @param environment closes the tracker's loop when the manager ends */
  public UsageTracker(Environment environment, Store store) {
    this.environment = environment;
    this.requests = new RequestTracker(environment, EXPIRY);
    this.stackRequests = new StackRequests(environment, EXPIRY);
    this.proxies = new ProxyTracker(environment, EXPIRY);
    this.loop = environment.newLoop("usage");
    this.store = store;
    this.recent = new RecentUse(environment, EXPIRY);
  }

  /** Records a node's report. Metrics of other nodes' tasks are ignored. */
  public CompletableFuture<ReportUsageResponse> report(String nodeId, ReportUsageRequest report) {
    return CompletableFuture.supplyAsync(() -> {
      update(nodeId, report);
      return requests.update(nodeId, report, store.view());
    }, loop);
  }

  /** Records the checks of a proxy, if it runs on that node. */
  CompletableFuture<ReportProxyChecksResponse> reportChecks(String nodeId, ReportProxyChecksRequest report) {
    return CompletableFuture.supplyAsync(() -> {
      boolean isOwn = store.view().get(Table.TASK, report.getTaskId())
          .filter(task -> RouteProxy.is(task) && task.getNodeId().equals(nodeId)).isPresent();
      if (isOwn) {
        stackRequests.update(report.getTaskId(), report.getTasksMap(), store.view());
      }
      return ReportProxyChecksResponse.newBuilder().setResend(isOwn && !proxies.updateChecks(report)).build();
    }, loop);
  }

  /** For the leader's canary analysis and deploys. */
  public RequestCounts requests() {
    return new RequestCounts() {
      @Override
      public Optional<Counts> of(String taskId) {
        return stackRequests.of(taskId).or(() -> requests.of(taskId));
      }

      @Override
      public List<FailedPage> failedPages(String taskId) {
        return stackRequests.failedPages(taskId);
      }
    };
  }

  public ProxyTracker proxies() {
    return proxies;
  }

  private void update(String nodeId, ReportUsageRequest report) {
    NodeReport last = nodes.getOrDefault(nodeId, new NodeReport(report.getClockNanos(), 0, Map.of(), Optional.empty()));
    long passed = report.getClockNanos() - last.clockNanos();
    if (passed == 0 && !last.tasks().isEmpty()) {
      return; // a manager has repeated the call
    }
    StoreView view = store.view();
    Map<String, Measured> tasks = HashMap.newHashMap(report.getTasksCount());
    for (TaskCounters counters : report.getTasksList()) {
      view.get(Table.TASK, counters.getTaskId()).filter(task -> task.getNodeId().equals(nodeId)).ifPresent(task -> {
        tasks.put(task.getId(), measured(task, last.tasks().get(task.getId()), counters, passed));
        recent.addSample(task, counters, report.getClockNanos(), view);
        if (counters.hasDoor() && RouteProxy.is(task)) {
          stackRequests.update(task.getId(), counters.getDoor().getTasksMap(), view);
          requests.updateFromProxies(proxies.update(task.getId(), counters.getDoor(), report.getClockNanos()), view);
        }
      });
    }
    nodes.put(nodeId, new NodeReport(report.getClockNanos(), environment.monotonicNanos(), tasks,
        report.hasHost() ? Optional.of(report.getHost()) : Optional.empty()));
    schedule();
  }

  @Override
  public Optional<Use> of(String taskId, Duration within) {
    Optional<Use> used = recent.of(taskId, within);
    double rate = within.isNegative() ? Double.NaN : proxies.rate(taskId);
    return Double.isNaN(rate) ? used : Optional.of(
        new Use(used.map(Use::cpus).orElse(Double.NaN), used.map(Use::memoryBytes).orElse(Double.NaN), rate));
  }

  private static Measured measured(Task task, Measured before, TaskCounters counters, long passedNanos) {
    return new Measured(task.getId(), task.getServiceId(), task.getNodeId(), counters,
        before == null ? Rates.between(counters, counters, 0) : Rates.between(before.counters(), counters, passedNanos));
  }

  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      loop.schedule(STEP, this::step);
    }
  }

  /** Every metric has changed since the last step. Without metrics or history there is no timer. */
  private void step() {
    scheduled = false;
    requests.evictExpired();
    stackRequests.evictExpired();
    proxies.evictExpired();
    long now = environment.monotonicNanos();
    nodes.values().removeIf(report -> isExpired(report, now));
    recent.evictExpired();
    List<Measured> tasks = current(nodes.values().stream(), "", now);
    serviceSeries.add(sums(tasks, Measured::serviceId), now);
    nodeSeries.add(sums(tasks, Measured::nodeId), now);
    if (!nodes.isEmpty() || !nodeSeries.isEmpty()) {
      schedule();
    }
  }

  private static boolean isExpired(NodeReport report, long nowNanos) {
    return nowNanos - report.receivedNanos() > EXPIRY.toNanos();
  }

  /** Leaves out tasks that have ended since their node reported. */
  private List<Measured> current(Stream<NodeReport> reports, String serviceId, long nowNanos) {
    StoreView view = store.view();
    return reports.filter(report -> !isExpired(report, nowNanos)).flatMap(report -> report.tasks().values().stream())
        .filter(task -> serviceId.isEmpty() || serviceId.equals(task.serviceId()))
        .filter(task -> view.get(Table.TASK, task.taskId()).filter(stored -> !TaskStates.terminal(stored)).isPresent()).toList();
  }

  private static Map<String, Rates> sums(Collection<Measured> tasks, Function<Measured, String> key) {
    Map<String, Rates> sums = new HashMap<>();
    tasks.forEach(task -> sums.merge(key.apply(task), task.rates(), Rates::plus));
    return sums;
  }

  public CompletableFuture<ListUsageResponse> list(ListUsageRequest request) {
    return list(request, Optional.empty());
  }

  /** Sums up only the tasks that the user sees. */
  CompletableFuture<ListUsageResponse> list(ListUsageRequest request, Optional<User> user) {
    return CompletableFuture.supplyAsync(() -> buildResponse(request, user), loop);
  }

  private ListUsageResponse buildResponse(ListUsageRequest request, Optional<User> user) {
    StoreView view = store.view();
    Rights rights = policy.rightsOf(user, view);
    long now = environment.monotonicNanos();
    List<Measured> tasks = current(
        request.getNodeId().isEmpty() ? nodes.values().stream() : Stream.ofNullable(nodes.get(request.getNodeId())),
        request.getServiceId(), now);
    boolean history = request.getHistory();
    if (!rights.seesAll()) {
      StoreView visible = VisibleObjects.of(view, rights);
      tasks = tasks.stream().filter(task -> visible.get(Table.TASK, task.taskId()).isPresent()).toList();
      history = history && visible.get(Table.SERVICE, request.getServiceId()).isPresent();
    }
    ListUsageResponse.Builder answer = ListUsageResponse.newBuilder()
        .addAllServices(rows(tasks, Measured::serviceId)).addAllNodes(rows(tasks, Measured::nodeId));
    if (rights.seesAll()) {
      addHosts(answer, request.getNodeId(), now);
    }
    if (request.getTasks()) {
      answer.addAllTasks(rows(tasks, Measured::taskId));
      answer.getTasksBuilderList().forEach(task -> requests.shown(task.getId()).ifPresent(task::setRequests));
    }
    if (history) {
      answer.addAllHistory(request.getServiceId().isEmpty()
          ? nodeSeries.points(request.getNodeId(), now) : serviceSeries.points(request.getServiceId(), now));
    }
    return answer.build();
  }

  private void addHosts(ListUsageResponse.Builder answer, String onlyNodeId, long nowNanos) {
    nodes.forEach((nodeId, report) -> {
      if (!isExpired(report, nowNanos) && (onlyNodeId.isEmpty() || onlyNodeId.equals(nodeId))) {
        report.host().ifPresent(host -> answer.putHosts(nodeId, host));
      }
    });
  }

  private static List<UsageOf> rows(Collection<Measured> tasks, Function<Measured, String> key) {
    return sums(tasks, key).entrySet().stream().sorted(Map.Entry.comparingByKey()).map(sum ->
        UsageOf.newBuilder().setId(sum.getKey()).setTasks(sum.getValue().tasks()).setUse(sum.getValue().toWire()).build())
        .toList();
  }

  /** The sums of the last 15 minutes, by service or by node. */
  private static final class TimeSeries {

    private record Point(long nanos, Rates rates) {}

    private final Map<String, Deque<Point>> series = new HashMap<>();

    void add(Map<String, Rates> sums, long nowNanos) {
      sums.forEach((id, rates) -> series.computeIfAbsent(id, none -> new ArrayDeque<>()).add(new Point(nowNanos, rates)));
      series.values().removeIf(curve -> {
        while (!curve.isEmpty() && nowNanos - curve.getFirst().nanos() >= HISTORY.toNanos()) {
          curve.removeFirst();
        }
        return curve.isEmpty();
      });
    }

    boolean isEmpty() {
      return series.isEmpty();
    }

    List<UsagePoint> points(String id, long nowNanos) {
      return Stream.ofNullable(series.get(id)).flatMap(Deque::stream).map(point -> UsagePoint.newBuilder()
          .setSecondsAgo((int) Duration.ofNanos(nowNanos - point.nanos()).toSeconds())
          .setTasks(point.rates().tasks()).setUse(point.rates().toWire()).build()).toList();
    }
  }
}
