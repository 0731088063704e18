package io.swarmd.agent.health;

import io.swarmd.agent.exec.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes a running task on its own thread until the task ends or is unhealthy. */
public final class HealthWatch {

  private static final Logger log = LoggerFactory.getLogger(HealthWatch.class);

  private static final long POLL_MILLIS = 100;

  private final HealthCheck check;
  private final HealthProbe probe;
  private final BooleanSupplier finished;
  private final CompletableFuture<Void> healthy = new CompletableFuture<>();
  private final CompletableFuture<String> unhealthy = new CompletableFuture<>();
  private Optional<Consumer<String>> waiting = Optional.empty();
  private volatile boolean cancelled;

  /** @param finished whether the task no longer needs to be probed */
  public HealthWatch(HealthCheck check, HealthProbe probe, BooleanSupplier finished) {
    this.check = check;
    this.probe = probe;
    this.finished = () -> cancelled || finished.getAsBoolean();
  }

  /**
   * Keeps probing until the first success, however many probes fail. Call this before {@link #run}.
   *
   * @param listener called once, when the task would otherwise be unhealthy
   */
  public void waitForFirstSuccess(Consumer<String> listener) {
    waiting = Optional.of(listener);
  }

  /** Completes when the first probe succeeds, or when the task is over. */
  public CompletableFuture<Void> healthy() {
    return healthy;
  }

  /** Completes with the reason when the task has become unhealthy. */
  public CompletableFuture<String> unhealthy() {
    return unhealthy;
  }

  /** Why the task is unhealthy; empty if it is not. */
  public Optional<String> unhealthyReason() {
    return unhealthy.isDone() ? Optional.of(unhealthy.join()) : Optional.empty();
  }

  /** Stops probing without a verdict, because the run that it watched is over. */
  public void cancel() {
    cancelled = true;
  }

  /** Runs the probes; returns when no more are needed. */
  public void run() {
    long start = System.nanoTime();
    Health health = Health.UNKNOWN;
    try {
      while (!health.isUnhealthy(check) || isWaitedFor(health)) {
        Duration running = Duration.ofNanos(System.nanoTime() - start);
        if (Polling.waitUntil(finished, health.pause(check, running), POLL_MILLIS)) {
          healthy.complete(null);
          return;
        }
        health = after(health, start);
        if (isWaitedFor(health) && health.failures() == check.retries()) {
          waiting.orElseThrow().accept(health.failedProbes());
        }
      }
      if (!cancelled) {
        unhealthy.complete(health.unhealthyReason());
      }
    } catch (InterruptedException stopped) {
      log.debug("a health check was interrupted", stopped);
    }
  }

  private boolean isWaitedFor(Health health) {
    return waiting.isPresent() && !health.hasSucceeded();
  }

  private Health after(Health health, long start) throws InterruptedException {
    Optional<String> failure = failure();
    if (failure.isEmpty()) {
      healthy.complete(null);
      return health.succeeded();
    }
    return health.failed(check, Duration.ofNanos(System.nanoTime() - start), failure.get());
  }

  private Optional<String> failure() throws InterruptedException {
    try {
      return probe.failure(check.timeout());
    } catch (IOException broken) {
      return Optional.of("the health check cannot be run: " + broken.getMessage());
    }
  }

  /**
   * The results of a task's probes so far.
   *
   * @param hasSucceeded whether a probe has succeeded
   * @param failures number of failed probes in a row that count
   * @param lastOutput output of the last failed probe, or why it failed
   */
  record Health(boolean hasSucceeded, int failures, String lastOutput) {

    static final Health UNKNOWN = new Health(false, 0, "");

    /** The state after a successful probe. */
    Health succeeded() {
      return new Health(true, 0, "");
    }

    /** The state after a probe failed, at the given time since the task's start. */
    Health failed(HealthCheck check, Duration sinceStart, String why) {
      boolean counts = hasSucceeded || sinceStart.compareTo(check.startPeriod()) >= 0;
      return new Health(hasSucceeded, counts ? failures + 1 : failures, why);
    }

    boolean isUnhealthy(HealthCheck check) {
      return failures >= check.retries();
    }

    /** The delay before the next probe. */
    Duration pause(HealthCheck check, Duration sinceStart) {
      boolean starting = !hasSucceeded && sinceStart.compareTo(check.startPeriod()) < 0;
      return starting ? check.startInterval() : check.interval();
    }

    /** Why the task is unhealthy. */
    String unhealthyReason() {
      return "unhealthy container: " + failedProbes();
    }

    String failedProbes() {
      return failures + " health checks in a row failed, the last one: " + lastOutput;
    }
  }
}
