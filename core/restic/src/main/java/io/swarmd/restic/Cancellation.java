package io.swarmd.restic;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Stops a series of restic runs, of which one runs at a time. Thread-safe. */
public final class Cancellation {

  private final CompletableFuture<String> reason = new CompletableFuture<>();

  /** Does not block. The first reason counts. */
  public void cancel(String why) {
    reason.complete(why);
  }

  public void cancelAfter(Duration delay, String why) {
    if (!delay.isPositive()) {
      cancel(why);
    }
    var _ = reason.completeOnTimeout(why, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** @throws IOException with the reason, once cancelled */
  public void check() throws IOException {
    if (reason.isDone()) {
      throw new IOException(reason.join());
    }
  }

  /** Blocks for this time, and then does as {@link #check}. Returns early only by throwing. */
  public void checkAfter(Duration delay) throws IOException {
    reason.copy().completeOnTimeout("", delay.toMillis(), TimeUnit.MILLISECONDS).join();
    check();
  }

  void onCancel(Consumer<String> action) {
    var _ = reason.thenAcceptAsync(action, Thread::startVirtualThread);
  }
}
