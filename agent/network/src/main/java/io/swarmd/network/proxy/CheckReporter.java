package io.swarmd.network.proxy;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the checks of one proxy to the leader. Unchanged checks are only confirmed by their revision. Thread-safe. */
final class CheckReporter {

  private static final Duration CONFIRM_INTERVAL = Duration.ofSeconds(2);

  private final String taskId;
  private Optional<Function<ReportProxyChecksRequest, CompletableFuture<ReportProxyChecksResponse>>> leader = Optional.empty();
  private ReportProxyChecksRequest latest = ReportProxyChecksRequest.getDefaultInstance();
  private long sentNanos;

  CheckReporter(String taskId) {
    this.taskId = taskId;
  }

  synchronized void sendTo(Function<ReportProxyChecksRequest, CompletableFuture<ReportProxyChecksResponse>> call) {
    leader = Optional.of(call);
  }

  synchronized void report(ProxyChecks checks, long nowNanos) {
    if (!latest.hasChecks() || !latest.getChecks().equals(checks)) {
      // A counter would repeat its revisions after a restart of the daemon.
      latest = ReportProxyChecksRequest.newBuilder().setTaskId(taskId).setRevision(nowNanos).setChecks(checks).build();
      sentNanos = nowNanos;
      sendLatest();
    } else if (nowNanos - sentNanos >= CONFIRM_INTERVAL.toNanos()) {
      sentNanos = nowNanos;
      send(latest.toBuilder().clearChecks().build());
    }
  }

  /** Call this after {@link #report}, whose checks it confirms. */
  synchronized void reportRequests(Map<String, CountedRequests> byTask) {
    if (!byTask.isEmpty()) {
      send(latest.toBuilder().clearChecks().putAllTasks(byTask).build());
    }
  }

  private synchronized void sendLatest() {
    send(latest);
  }

  /** A lost report shows in the response to the next confirmation. */
  private void send(ReportProxyChecksRequest request) {
    leader.ifPresent(call -> {
      var _ = call.apply(request).thenAccept(response -> {
        if (response.getResend() && !request.hasChecks()) {
          sendLatest();
        }
      });
    });
  }
}
