package io.swarmd.network.proxy;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.model.route.RouteProxy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Runs a {@link ProxyChecker} on a thread of its own, so that probes never delay a change of routes. Thread-safe. */
final class ProxyMonitor {

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);

  private final ProxyChecker checker;
  private final CheckReporter reporter;
  private final Supplier<Map<String, CountedRequests>> watched;
  private final AtomicReference<Written> written = new AtomicReference<>();
  private final AtomicReference<DoorCounters> counters = new AtomicReference<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  private record Written(ProxyPlan plan, Map<String, String> routes) {}

  /** @param watched reads the counters of the tasks that a deploy watches */
  ProxyMonitor(ProxyProbes.SocketSource sockets, CheckReporter reporter, Supplier<Map<String, CountedRequests>> watched) {
    this.watched = watched;
    this.checker = new ProxyChecker(new ProxyProbes(sockets, RouteProxy.HTTP, RouteProxy.HTTPS, PROBE_TIMEOUT));
    this.reporter = reporter;
  }

  void start() {
    Thread.ofVirtual().name("proxy-checks").start(this::run);
  }

  /** As {@link ProxyChecker#configured}. */
  void configured(ProxyPlan plan, Map<String, String> routes) {
    written.set(new Written(plan, routes));
  }

  void counted(DoorCounters latest) {
    counters.set(latest);
  }

  void close() {
    closed.countDown();
  }

  private void run() {
    try {
      do {
        long now = System.nanoTime();
        Optional.ofNullable(written.getAndSet(null)).ifPresent(latest -> checker.configured(latest.plan(), latest.routes()));
        Optional.ofNullable(counters.getAndSet(null)).ifPresent(latest -> checker.counted(latest, now));
        reporter.report(checker.check(now), now);
        reporter.reportRequests(watched.get());
      } while (!closed.await(ROUND_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
