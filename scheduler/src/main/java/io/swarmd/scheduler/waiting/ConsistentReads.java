package io.swarmd.scheduler.waiting;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Rights;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.StoredPolicy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Serves calls from this manager's copy of the store, once it has all entries committed before the call. Thread-safe. */
final class ConsistentReads {

  /** Maximum concurrent calls, as each may read the whole store. Further calls are rejected. */
  static final int MAX_CALLS = 4;

  private final Store store;
  private final StoredPolicy policy = new StoredPolicy();
  private final Executor workers;
  private final Semaphore calls = new Semaphore(MAX_CALLS);

  ConsistentReads(Store store, Executor workers) {
    this.store = store;
    this.workers = workers;
  }

  /** @param read gets all objects, as all count for placement, and the caller's rights to them */
  <R> void respond(StreamObserver<R> observer, BiFunction<StoreView, Rights, R> read) {
    Optional<User> user = CallingUser.current();
    if (!calls.tryAcquire()) {
      reject(observer, Status.RESOURCE_EXHAUSTED.withDescription(
          "this manager is busy with other queries: try again in a moment"));
      return;
    }
    CompletableFuture<R> answer = store.readBarrier().thenApplyAsync(reached -> {
      StoreView view = store.view();
      return read.apply(view, policy.rightsOf(user, view));
    }, workers);
    answer.whenComplete((response, failure) -> {
      calls.release();
      if (failure != null) {
        reject(observer, statusOf(failure));
      } else {
        observer.onNext(response);
        observer.onCompleted();
      }
    });
  }

  /** Reads without a barrier, for a leader that has just committed. Fails if this manager is busy. */
  <R> CompletableFuture<R> afterCommit(Function<StoreView, R> read) {
    return !calls.tryAcquire() ? CompletableFuture.failedFuture(Status.RESOURCE_EXHAUSTED.asRuntimeException())
        : CompletableFuture.supplyAsync(() -> read.apply(store.view()), workers).whenComplete((_, _) -> calls.release());
  }

  private static Status statusOf(Throwable failure) {
    boolean ofStore = failure instanceof StoreException || failure.getCause() instanceof StoreException;
    return ofStore
        ? Status.UNAVAILABLE.withDescription(
            "this manager's state may be stale: try again when there is a leader")
        : Status.INTERNAL.withCause(failure).withDescription("cannot summarize the cluster: " + failure);
  }

  static void reject(StreamObserver<?> observer, Status status) {
    observer.onError(status.asRuntimeException());
  }
}
