package io.swarmd.store.local;

import io.swarmd.loop.EventLoop;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreException;
import io.swarmd.store.Transaction;
import io.swarmd.store.Unit;
import io.swarmd.store.state.UnitWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Work that waits for the head. */
sealed interface Work {

  /** Reports that nothing was written, or that the outcome is unknown. */
  void fail(StoreException reason);

  /**
   * A closure and the future of its result.
   *
   * @param answers the executor on which the future completes
   */
  record Update<R>(Function<Transaction, R> closure, CompletableFuture<R> result, Executor answers) implements Work {

    void answer(R written) {
      answers.execute(() -> result.complete(written));
    }

    void answerWith(Throwable failure) {
      answers.execute(() -> result.completeExceptionally(failure));
    }

    @Override
    public void fail(StoreException reason) {
      result.completeExceptionally(reason);
    }
  }

  /** One unit that a loop proposes in a term. */
  record Proposed(long term, Unit unit, EventLoop loop, BiConsumer<Unit, Outcome> onOutcome) implements Work {

    @Override
    public void fail(StoreException reason) {
      report(UnitWriter.outcome(reason));
    }

    void report(Outcome outcome) {
      loop.execute(() -> onOutcome.accept(unit, outcome));
    }
  }
}
