package io.swarmd.dispatcher.service;

import io.swarmd.dispatcher.Dispatcher;
import io.swarmd.dispatcher.stream.Refusal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Holds the dispatcher of the current leadership term, which starts shortly after the election. Thread-safe. */
public final class CurrentDispatcher {

  private final BooleanSupplier leading;
  private volatile CompletableFuture<Dispatcher> started = new CompletableFuture<>();

  /** @param leading whether this manager leads, so that a dispatcher will start soon */
  public CurrentDispatcher(BooleanSupplier leading) {
    this.leading = leading;
  }

  /** Sets the dispatcher that serves from now on. */
  public synchronized void begin(Dispatcher dispatcher) {
    started.complete(dispatcher);
  }

  /** Removes the dispatcher. */
  public synchronized void end() {
    started = new CompletableFuture<>();
  }

  /** Fails the calls that wait for a dispatcher, because this manager no longer leads. */
  public synchronized void leadershipLost() {
    if (!started.isDone()) {
      started.completeExceptionally(new Refusal(Refusal.Reason.STOPPED));
      end();
    }
  }

  /** The current dispatcher; empty if there is none. */
  public Optional<Dispatcher> current() {
    CompletableFuture<Dispatcher> present = started;
    return present.isDone() && !present.isCompletedExceptionally() ? Optional.of(present.join()) : Optional.empty();
  }

  /** Completes when there is a dispatcher, which may be at once. Fails if none is expected. */
  CompletableFuture<Dispatcher> whenStarted() {
    CompletableFuture<Dispatcher> present = started;
    return present.isDone() || leading.getAsBoolean()
        ? present : CompletableFuture.failedFuture(new Refusal(Refusal.Reason.STOPPED));
  }
}
