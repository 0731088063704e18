package io.swarmd.agent.exec;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serializes calls, so that the running one can be cancelled. */
public final class CallOrder {

  private CallOrder() {}

  /** Makes the second call after the first has succeeded. Cancelling the result cancels the call that runs. */
  public static CompletableFuture<Void> then(CompletableFuture<Void> first, Supplier<CompletableFuture<Void>> second) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    follow(result, first, () -> follow(result, second.get(), () -> result.complete(null)));
    return result;
  }

  private static void follow(CompletableFuture<Void> result, CompletableFuture<Void> call, Runnable next) {
    result.whenComplete((done, cancelled) -> call.cancel(false));
    call.whenComplete((nothing, failure) -> {
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (!result.isDone()) {
        next.run();
      }
    });
  }
}
