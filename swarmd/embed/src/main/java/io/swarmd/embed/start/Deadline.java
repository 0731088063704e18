package io.swarmd.embed.start;

import io.swarmd.loop.FailureCause;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Waits with a timeout, and names what it waited for when that expires. */
public final class Deadline {

  /** Much longer than anything takes on a busy machine. */
  public static final int SECONDS = 60;
  private static final int POLL_MILLIS = 2;

  private Deadline() {}

  /**
   * Waits for the result.
   *
   * @param description completes the phrase "waiting for ..."
   * @throws IllegalStateException with a one-line message on failure, interrupt or timeout
   */
  public static <T> T await(CompletableFuture<T> work, String description) {
    try {
      return work.get(SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      Throwable cause = FailureCause.of(failed);
      throw cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause.getMessage(), cause);
    } catch (TimeoutException late) {
      throw new IllegalStateException("waited " + SECONDS + " s and timed out waiting for " + description, late);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + description, interrupted);
    }
  }

  /**
   * Polls until the condition holds.
   *
   * @param description completes the phrase "waiting for ..."
   * @throws IllegalStateException on timeout or interrupt
   */
  public static void until(BooleanSupplier condition, String description) {
    long began = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - began > TimeUnit.SECONDS.toNanos(SECONDS)) {
        throw new IllegalStateException("waited " + SECONDS + " s and timed out waiting for " + description);
      }
      try {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for " + description, interrupted);
      }
    }
  }
}
