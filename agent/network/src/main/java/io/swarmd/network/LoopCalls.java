package io.swarmd.network;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Runs work on a loop and waits for it. */
final class LoopCalls {

  /** Needed because a closed loop never responds. */
  private static final int TIMEOUT_SECONDS = 60;

  private LoopCalls() {}

  /**
   * Returns the result of the work, or throws its exception.
   *
   * @param loop runs the work, possibly after a delay
   */
  static <T> T on(Executor loop, Supplier<T> work) {
    return until(CompletableFuture.supplyAsync(work, loop));
  }

  /** Waits for work that has already started. Returns its result, or throws its exception. */
  static <T> T until(CompletableFuture<T> done) {
    return whileOpen(done, () -> false);
  }

  /** Waits without a timeout while the loop is open, so that a slow machine does not fail a task. */
  static <T> T whileOpen(CompletableFuture<T> done, BooleanSupplier isOpen) {
    while (true) {
      try {
        return done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(failed.getCause());
      } catch (TimeoutException late) {
        if (!isOpen.getAsBoolean()) {
          done.cancel(false);
          throw new IllegalStateException("the networks of this node did not respond within " + TIMEOUT_SECONDS + " s");
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for the networks of this node");
      }
    }
  }
}
