package io.swarmd.agent.docker.plugin;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Limits how long a starting Engine waits for addresses. It starts containers with a restart policy before it serves its API, and
 * asks for their endpoints one after the other. So all these requests share one timeout, which begins with the first.
 */
final class StartupBudget {

  private final Executor afterTimeout;
  private boolean engineServes;
  private Optional<CompletableFuture<Void>> current = Optional.empty();

  /** @param afterTimeout delays its jobs by the timeout */
  StartupBudget(Executor afterTimeout) {
    this.afterTimeout = afterTimeout;
  }

  synchronized void setEngineServes(boolean serves) {
    engineServes = serves;
    current = Optional.empty();
  }

  /** Completes when a request that starts now times out. Never completes if the Engine serves its API by then. */
  synchronized CompletableFuture<Void> exhausted() {
    if (engineServes) {
      return new CompletableFuture<>();
    }
    if (current.isEmpty()) {
      CompletableFuture<Void> budget = new CompletableFuture<>();
      current = Optional.of(budget);
      afterTimeout.execute(() -> expire(budget));
    }
    return current.orElseThrow();
  }

  private synchronized void expire(CompletableFuture<Void> budget) {
    if (current.equals(Optional.of(budget))) {
      budget.complete(null);
    }
  }
}
