package io.swarmd.dispatcher.usage;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.RouteCounters;
import io.swarmd.api.v1.RouteRates;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.loop.Environment;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.store.route.ProxyReports;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Adds up what all proxies have counted, for each route and each task (docs/reference/routes.md, 7). Only the usage tracker's
 * loop changes it; any thread may read.
 */
public final class ProxyTracker implements ProxyReports {

  /** A task's rate is a 30 s average, like its CPU usage. */
  private static final int INTERVALS = 3;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final int SERVER_ERRORS = 4;
  private static final Counts NONE = new Counts(0, 0);
  private static final Duration CHECKS_EXPIRY = Duration.ofSeconds(15);

  private final Environment environment;
  private final Duration expiry;
  /** By the id of the proxy's task. */
  private final Map<String, Report> proxies = new ConcurrentHashMap<>();
  private final Map<String, Checked> checked = new ConcurrentHashMap<>();
  /** They only grow, also when a proxy is replaced. */
  private final Map<String, Counts> totals = new HashMap<>();

  /** @param intervals the latest, the oldest first */
  private record Report(long clockNanos, long receivedNanos, DoorCounters counters, Map<String, RouteCounters> routes,
      List<Interval> intervals, boolean sendsChecks) {}

  private record Checked(long revision, ProxyChecks checks, long receivedNanos) {}

  /** What a proxy has counted between two reports. */
  private record Interval(double seconds, Map<String, Counts> routes, Map<String, Counts> tasks) {}

  ProxyTracker(Environment environment, Duration expiry) {
    this.environment = environment;
    this.expiry = expiry;
  }

  /** Returns the totals of the tasks that this proxy has. */
  Map<String, Counts> update(String proxyId, DoorCounters counters, long clockNanos) {
    Optional<Report> before = Optional.ofNullable(proxies.get(proxyId)).filter(last -> clockNanos - last.clockNanos() > 0);
    Map<String, RouteCounters> routes = new HashMap<>();
    counters.getRoutesList().forEach(route -> routes.put(route.getName(), route));
    Optional<Interval> interval = before.map(last -> between(last, counters, clockNanos));
    List<Interval> all = Stream.concat(before.stream().flatMap(last -> last.intervals().stream()), interval.stream()).toList();
    proxies.put(proxyId, new Report(clockNanos, environment.monotonicNanos(), counters, routes,
        all.subList(Math.max(0, all.size() - INTERVALS), all.size()), checked.containsKey(proxyId)));
    Map<String, Counts> own = new HashMap<>();
    counters.getTasksMap().keySet().forEach(taskId ->
        own.put(taskId, totals.merge(taskId, interval.map(last -> last.tasks().get(taskId)).orElse(NONE), Counts::plus)));
    return own;
  }

  private static Interval between(Report last, DoorCounters now, long clockNanos) {
    Interval interval = new Interval((clockNanos - last.clockNanos()) / NANOS_PER_SECOND, new HashMap<>(), new HashMap<>());
    // A new route may get the counters of a removed one.
    now.getRoutesList().forEach(route -> interval.routes().put(route.getName(),
        counts(route).since(counts(last.routes().getOrDefault(route.getName(), route)))));
    now.getTasksMap().forEach((taskId, requests) -> interval.tasks().put(taskId,
        counts(requests).since(counts(last.counters().getTasksOrDefault(taskId, CountedRequests.getDefaultInstance())))));
    return interval;
  }

  private static Counts counts(RouteCounters route) {
    return new Counts(route.getAnswersCount() > SERVER_ERRORS ? route.getAnswers(SERVER_ERRORS) : 0,
        route.getAnswersList().stream().mapToLong(Long::longValue).sum());
  }

  private static Counts counts(CountedRequests requests) {
    return new Counts(Math.round(requests.getBad()), Math.round(requests.getAll()));
  }

  /** Returns false if the report refers to checks that this manager does not have. */
  boolean updateChecks(ReportProxyChecksRequest report) {
    Optional<ProxyChecks> checks = report.hasChecks() ? Optional.of(report.getChecks())
        : Optional.ofNullable(checked.get(report.getTaskId())).filter(last -> last.revision() == report.getRevision())
            .map(Checked::checks);
    checks.ifPresent(known ->
        checked.put(report.getTaskId(), new Checked(report.getRevision(), known, environment.monotonicNanos())));
    return checks.isPresent();
  }

  @Override
  public Optional<ProxyChecks> checks(String proxyId) {
    return Optional.ofNullable(checked.get(proxyId))
        .filter(last -> environment.monotonicNanos() - last.receivedNanos() <= CHECKS_EXPIRY.toNanos()).map(Checked::checks);
  }

  void evictExpired() {
    checked.keySet().removeIf(proxyId -> checks(proxyId).isEmpty());
    proxies.values().removeIf(this::isExpired);
    totals.keySet().removeIf(taskId -> proxies.values().stream().noneMatch(proxy -> proxy.counters().containsTasks(taskId)));
  }

  private boolean isExpired(Report report) {
    return environment.monotonicNanos() - report.receivedNanos() > expiry.toNanos();
  }

  /** Sorted by id, as summation order affects the last digits. */
  private List<Report> current() {
    return proxies.entrySet().stream().sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue)
        .filter(proxy -> !isExpired(proxy))
        .toList();
  }

  /** A task's requests per second; NaN if no proxy has reported. */
  double rate(String taskId) {
    return current().stream().map(Report::intervals).filter(all -> !all.isEmpty() && all.getLast().tasks().containsKey(taskId))
        .map(all -> all.stream().mapToLong(one -> one.tasks().getOrDefault(taskId, NONE).all()).sum()
            / all.stream().mapToDouble(Interval::seconds).sum())
        .reduce(Double::sum).orElse(Double.NaN);
  }

  @Override
  public RouteStatus addTo(RouteStatus route) {
    RouteStatus.Builder status = route.toBuilder();
    double weightedMillis = 0;
    List<Report> reports = current();
    // A proxy may have got its only request while the program started.
    boolean answered = reports.stream()
        .anyMatch(proxy -> proxy.routes().getOrDefault(route.getName(), RouteCounters.getDefaultInstance()).getAnswered());
    for (Report proxy : reports) {
      RouteCounters counters = proxy.routes().get(route.getName());
      if (counters != null && !proxy.sendsChecks() && status.getProblem().isEmpty()
          && !(answered && ReasonCode.ROUTE_PORT_CLOSED.matches(counters.getReason(), counters.getProblem()))) {
        status.setProblem(counters.getProblem()).setReason(counters.getReason());
      }
      if (counters != null && !proxy.intervals().isEmpty()) {
        Interval last = proxy.intervals().getLast();
        Counts counts = last.routes().get(route.getName());
        RouteRates.Builder rates = status.getRatesBuilder();
        rates.setRequests(rates.getRequests() + counts.all() / last.seconds())
            .setErrors(rates.getErrors() + counts.bad() / last.seconds());
        weightedMillis += counters.getResponseMillis() * (counts.all() / last.seconds());
      }
    }
    if (status.getRates().getRequests() > 0) {
      status.getRatesBuilder().setResponseMillis((int) Math.round(weightedMillis / status.getRates().getRequests()));
    }
    return status.build();
  }
}
