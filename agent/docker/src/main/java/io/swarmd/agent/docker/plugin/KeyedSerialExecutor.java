package io.swarmd.agent.docker.plugin;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs jobs with the same key one after the other and jobs with different keys in parallel. A job whose result was cancelled
 * keeps its place, so that a later job can undo it.
 */
final class KeyedSerialExecutor {

  private final Executor threads;
  /** The last job for each key that has unfinished jobs. */
  private final Map<String, CompletableFuture<?>> last = new ConcurrentHashMap<>();

  KeyedSerialExecutor(Executor threads) {
    this.threads = threads;
  }

  <T> CompletableFuture<T> run(String key, Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<?> before = last.put(key, result);
    result.whenComplete((done, failure) -> last.remove(key, result));
    if (before == null) {
      threads.execute(() -> complete(result, work));
    } else {
      before.whenCompleteAsync((done, failure) -> complete(result, work), threads);
    }
    return result;
  }

  private static <T> void complete(CompletableFuture<T> result, Supplier<T> work) {
    try {
      result.complete(work.get());
    } catch (RuntimeException | Error failure) {
      result.completeExceptionally(failure);
    }
  }
}
