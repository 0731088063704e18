package io.swarmd.identity.join;

import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * Retries an operation.
 *
 * @param most the total number of tries
 * @param pause between the end of one try and the next
 */
record Retries(int most, Duration pause) {

  /** For a joining node: identity sheet, section 5. */
  static final Retries JOINING = new Retries(5, Duration.ofSeconds(2));
  /** For a node that has its certificate, and would need a new one if it started over. */
  static final Retries ADMITTED = new Retries(60, Duration.ofSeconds(2));
  static final Retries RENEWING = new Retries(5, Duration.ZERO);

  /**
   * Runs attempts, numbered from 0, on the loop until one succeeds; fails with the last attempt's reason. Does not retry after a
   * permanent refusal.
   */
  <R> CompletableFuture<R> run(EventLoop loop, IntFunction<CompletableFuture<R>> attempt) {
    CompletableFuture<R> result = new CompletableFuture<>();
    loop.execute(() -> begin(loop, attempt, 0, result));
    return result;
  }

  private <R> void begin(
      EventLoop loop, IntFunction<CompletableFuture<R>> attempt, int number, CompletableFuture<R> result) {
    if (result.isDone()) {
      return;
    }
    CompletableFuture<R> running;
    try {
      running = attempt.apply(number);
    } catch (RuntimeException failure) {
      running = CompletableFuture.failedFuture(failure);
    }
    running.whenCompleteAsync((value, failure) -> {
      Throwable cause = failure == null ? null : FailureCause.of(failure);
      if (cause == null) {
        result.complete(value);
      } else if (number + 1 >= most || cause instanceof RejectedRequest
          || cause instanceof AuthorityFailure refused && refused.isFinal()) {
        result.completeExceptionally(cause);
      } else {
        loop.schedule(pause, () -> begin(loop, attempt, number + 1, result));
      }
    }, loop);
  }
}
