package io.swarmd.routes;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.ProxyChecks.Port;
import io.swarmd.api.v1.RouteCheck;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds up what proxies have found at the port of a route's tasks (docs/reference/route-status.md, 2). Pure.
 *
 * @param tasks those that should get requests, so results for stopping tasks do not count
 * @param reports one for each running proxy
 */
record TaskPortCheck(List<Task> tasks, int port, List<ProxyChecks> reports, Instant now) {

  /** Requests wait this long for a task. */
  static final Duration START_PERIOD = Duration.ofSeconds(30);
  /** While other tasks serve, a slow start costs no request. */
  private static final Duration START_PERIOD_WITH_OTHERS = Duration.ofMinutes(2);

  RouteCheck of(String routeName, String serviceName) {
    String logs = ": see \"docker service logs " + serviceName + "\"";
    if (count(Port.EXPECTS_TLS) > 0) {
      return RouteChecks.failed(share(count(Port.EXPECTS_TLS)) + " expect TLS on port " + port
          + ": specify a port with plain HTTP as HOST:PORT");
    }
    String refusal = share(count(Port.REFUSED, Port.CLOSED)) + " refuse port " + port;
    if (isClosed()) {
      return RouteChecks.failed(refusal + (count(Port.OPEN, Port.CLOSED) > 0 ? logs
          : ": specify the correct port as HOST:PORT, and make sure the program listens on 0.0.0.0"));
    }
    if (count(Port.REFUSED) > 0) {
      return RouteChecks.unknown(refusal + ", but may still be starting");
    }
    if (reports.stream().anyMatch(report -> report.getFailingList().contains(routeName))) {
      return RouteChecks.failed("all recent requests have failed" + logs);
    }
    if (count(Port.NO_RESPONSE) > 0) {
      String silence = share(count(Port.NO_RESPONSE)) + " did not respond on port " + port + " in time";
      return isSilent() ? RouteChecks.failed(silence + logs) : RouteChecks.unknown(silence);
    }
    long unchecked = tasks.stream().filter(task -> reports.isEmpty() || results(task).count() < reports.size()).count();
    return unchecked > 0 ? RouteChecks.unknown("port " + port + " of " + share(unchecked) + " is not checked yet")
        : RouteChecks.ok(share(tasks.size()) + " accept connections on port " + port);
  }

  /** The code of a failed check. */
  ReasonCode reason() {
    if (isClosed()) {
      return ReasonCode.ROUTE_PORT_CLOSED;
    }
    return count(Port.EXPECTS_TLS) > 0 ? ReasonCode.OTHER : ReasonCode.ROUTE_FAILING;
  }

  Optional<Timestamp> failingSince(String routeName) {
    return reports.stream().map(report -> report.getFailingSinceMap().get(routeName)).filter(Objects::nonNull)
        .min(Comparator.comparing(WireTime::instant));
  }

  /** Whether no proxy can connect to any task. Requests have the same timeout as probes, so they fail too. */
  private boolean isSilent() {
    return tasks.stream().allMatch(task -> results(task).filter(Port.NO_RESPONSE::equals).count() == reports.size()
        && runningSince(task).isBefore(now.minus(START_PERIOD)));
  }

  /** Whether a task refuses connections although it is not starting. */
  private boolean isClosed() {
    Instant latestStart = now.minus(count(Port.OPEN) > 0 ? START_PERIOD_WITH_OTHERS : START_PERIOD);
    return count(Port.CLOSED) > 0 || tasks.stream()
        .anyMatch(task -> results(task).anyMatch(Port.REFUSED::equals) && runningSince(task).isBefore(latestStart));
  }

  /** By the leader's clock. */
  private static Instant runningSince(Task task) {
    return WireTime.instant(task.getStatus().getAppliedAt());
  }

  private long count(Port... wanted) {
    return tasks.stream().filter(task -> results(task).anyMatch(List.of(wanted)::contains)).count();
  }

  private Stream<Port> results(Task task) {
    String key = RouteProxy.portKey(task.getId(), port);
    return reports.stream().filter(report -> report.containsPorts(key)).map(report -> report.getPortsOrThrow(key));
  }

  private String share(long count) {
    return count + " of " + tasks.size() + " tasks";
  }
}
