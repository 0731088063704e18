package io.swarmd.bench.workload;

import io.swarmd.bench.cluster.BenchFailure;
import io.swarmd.loop.FailureCause;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** Makes concurrent calls: when one ends, the next starts. */
final class InFlight {

  private static final long LIMIT_SECONDS = 300;

  private final int calls;
  private final IntFunction<CompletableFuture<?>> call;
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger left;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  private InFlight(int calls, IntFunction<CompletableFuture<?>> call) {
    this.calls = calls;
    this.call = call;
    this.left = new AtomicInteger(calls);
  }

  /**
   * Makes all calls and waits for their end.
   *
   * @param call makes the call with this number, from any thread
   * @throws BenchFailure if a call fails
   */
  static void run(int calls, int width, IntFunction<CompletableFuture<?>> call) {
    if (calls == 0) {
      return;
    }
    InFlight run = new InFlight(calls, call);
    for (int lane = 0; lane < Math.min(calls, width); lane++) {
      run.startNext();
    }
    try {
      run.done.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      Throwable cause = FailureCause.of(failed);
      // The status may be only UNKNOWN, so the cause is added.
      String reason = cause.getCause() == null ? "" : ", for " + cause.getCause();
      throw new BenchFailure("a call failed: " + cause.getMessage() + reason, cause);
    } catch (TimeoutException stuck) {
      throw new BenchFailure(run.left.get() + " of " + calls + " calls had not ended after " + LIMIT_SECONDS + " s");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BenchFailure("interrupted");
    }
  }

  private void startNext() {
    int number = next.getAndIncrement();
    if (number >= calls || done.isDone()) {
      return;
    }
    call.apply(number).whenComplete((answer, failure) -> {
      if (failure != null) {
        done.completeExceptionally(failure);
      } else if (left.decrementAndGet() == 0) {
        done.complete(null);
      } else {
        startNext();
      }
    });
  }
}
