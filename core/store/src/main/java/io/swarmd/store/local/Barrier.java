package io.swarmd.store.local;

import io.swarmd.loop.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Detects when everything appended earlier in a term is settled: it appends an entry that changes nothing. Entries of a term are
 * committed in the order they were appended, so once this one is applied, all earlier ones are applied or never will be. Only one
 * barrier is awaited at a time. Used on the store's loop only.
 */
final class Barrier {

  /** The pause before a retry: the log may refuse everything for a while, or no longer lead. */
  static final Duration PAUSE = Duration.ofMillis(50);

  private final EventLoop loop;
  private final LongFunction<CompletableFuture<Void>> append;
  /** The number of the awaited barrier; results of earlier ones are ignored. */
  private long awaited;

  /** @param append appends the entry in the term; completes, on any thread, once it is applied */
  Barrier(EventLoop loop, LongFunction<CompletableFuture<Void>> append) {
    this.loop = loop;
    this.append = append;
  }

  /** Runs the task once an entry appended from now on is applied; retries until one is. */
  void await(long term, Runnable passed) {
    attempt(term, ++awaited, passed);
  }

  /** Cancels the awaited barrier. */
  void drop() {
    awaited++;
  }

  private void attempt(long term, long number, Runnable passed) {
    if (number == awaited) {
      append.apply(term).whenComplete(
          (nothing, failure) -> loop.execute(() -> settled(term, number, failure == null, passed)));
    }
  }

  private void settled(long term, long number, boolean applied, Runnable passed) {
    if (number != awaited) {
      return;
    }
    if (applied) {
      passed.run();
    } else {
      loop.schedule(PAUSE, () -> attempt(term, number, passed));
    }
  }
}
