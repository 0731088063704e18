package io.swarmd.network.proxy;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.model.route.RouteProxy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Runs a {@link ProxyChecker} on a thread of its own, so that probes never delay a change of routes. Thread-safe. */
final class ProxyMonitor {

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);
  /** While nothing changes, fails or is watched. It is also the shortest interval of a probe that passes. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

  private final ProxyChecker checker;
  private final CheckReporter reporter;
  private final Supplier<Map<String, CountedRequests>> watched;
  private final AtomicReference<Written> written = new AtomicReference<>();
  private final AtomicReference<DoorCounters> counters = new AtomicReference<>();
  private final Semaphore news = new Semaphore(0);
  private volatile DoorCounters lastCounters = DoorCounters.getDefaultInstance();
  private volatile boolean closed;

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
    news.release();
  }

  void counted(DoorCounters latest) {
    counters.set(latest);
    if (!latest.equals(lastCounters)) {
      lastCounters = latest;
      news.release();
    }
  }

  void close() {
    closed = true;
    news.release();
  }

  private void run() {
    try {
      while (!closed) {
        long now = System.nanoTime();
        Optional.ofNullable(written.getAndSet(null)).ifPresent(latest -> checker.configured(latest.plan(), latest.routes()));
        Optional.ofNullable(counters.getAndSet(null)).ifPresent(latest -> checker.counted(latest, now));
        reporter.report(checker.check(now), now);
        Map<String, CountedRequests> requests = watched.get();
        reporter.reportRequests(requests);
        awaitNextRound(requests.isEmpty() && !checker.hasDueProbes(now));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitNextRound(boolean isIdle) throws InterruptedException {
    long earliest = System.nanoTime() + ROUND_INTERVAL.toNanos();
    if (isIdle) {
      var _ = news.tryAcquire(IDLE_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
    }
    TimeUnit.NANOSECONDS.sleep(earliest - System.nanoTime());
    news.drainPermits();
  }
}
