package io.swarmd.store;

import io.swarmd.loop.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The cluster's objects on this manager. Reads see the committed state only. Writes run on the head (the committed state plus
 * entries in flight) and are acknowledged once committed. Any thread may call; no call blocks.
 */
public interface Store {

  /** The current committed state. */
  StoreView view();

  /**
   * Runs the closure as one transaction on the head. The future returns the closure's result once the transaction is committed
   * and applied here. If the closure threw, it fails with that exception and nothing is written; otherwise it fails with a {@link
   * StoreException}: {@code NOT_LEADER} when nothing was written, {@code OUTCOME_UNKNOWN} when it may have been. A closure that
   * writes nothing succeeds without a log entry.
   */
  <R> CompletableFuture<R> update(Function<Transaction, R> closure);

  /**
   * As above, but the future completes on this executor once the closure has run. An executor that runs tasks directly is
   * fastest, but callbacks on the future then block all commits on this manager: use it only to pass the result on.
   */
  default <R> CompletableFuture<R> update(Function<Transaction, R> closure, Executor answers) {
    return update(closure).whenCompleteAsync((result, failure) -> { }, answers);
  }

  /**
   * Proposes units in the given term. The callback receives each outcome on the given loop; when a unit is committed, watchers on
   * that loop receive its change set first, if it concerns them. While this manager leads in the term, a unit without an outcome
   * may still be written; after its outcome was reported, whatever it is, it will not be.
   */
  void propose(long term, List<Unit> units, EventLoop loop, BiConsumer<Unit, Outcome> onOutcome);

  /** Watches changes from the current committed state on; no change is lost between that state and the first change set. */
  Subscription watch(EventLoop loop, Subscription.Watcher watcher);

  /** Watches changes after the given version; empty when that version is too old to be remembered, or not reached yet. */
  Optional<Subscription> watchFrom(long version, EventLoop loop, Subscription.Watcher watcher);

  /**
   * Completes when everything committed before this call, by any manager, is visible in {@link #view}. Fails with a {@link
   * StoreException} when this manager cannot determine that.
   */
  CompletableFuture<Void> readBarrier();

  /** The term in which this manager leads, once all earlier entries are applied; empty when it does not lead. */
  Optional<Long> leading();

  /**
   * Calls the listener on the loop each time leadership is won (with its term) or lost (empty), and first with the current state.
   */
  void onLeadership(EventLoop loop, java.util.function.Consumer<Optional<Long>> listener);
}
