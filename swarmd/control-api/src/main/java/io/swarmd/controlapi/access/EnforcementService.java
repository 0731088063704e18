package io.swarmd.controlapi.access;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AwaitEnforcementRequest;
import io.swarmd.api.v1.AwaitEnforcementResponse;
import io.swarmd.api.v1.PolicyEnforcementGrpc;
import io.swarmd.api.v1.ReportEnforcementRequest;
import io.swarmd.api.v1.ReportEnforcementResponse;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.store.Store;
import io.swarmd.store.access.StoredPolicy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Tells when this manager enforces the latest access policy (docs/reference/teams/policy.md, 1.8). Its gRPC services and web UI
 * read the policy from its store, but its Docker API has a copy. Thread-safe.
 */
public final class EnforcementService extends PolicyEnforcementGrpc.PolicyEnforcementImplBase {

  private final Store store;
  private final Executor workers;
  private final StoredPolicy policy = new StoredPolicy();
  /** Each releases a call that waits only for the Docker API. */
  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean hasDockerApi;
  /** Empty until the Docker API has read the policy. */
  private volatile Optional<ReportEnforcementRequest> reported = Optional.empty();

  public EnforcementService(Store store, Executor workers) {
    this.store = store;
    this.workers = workers;
  }

  /** The node's Docker API starts to watch up to a second after its manager, and a change in between must wait for it too. */
  public void expectDockerApi() {
    hasDockerApi = true;
  }

  @Override
  public void awaitEnforcement(AwaitEnforcementRequest request, StreamObserver<AwaitEnforcementResponse> observer) {
    Calls.answer(observer, () -> enforced().thenApply(_ -> AwaitEnforcementResponse.getDefaultInstance()));
  }

  /** Is cancelled with the current gRPC context. */
  CompletableFuture<Void> enforced() {
    CompletableFuture<Void> enforced = new CompletableFuture<>();
    Context.current().addListener(_ -> enforced.cancel(false), Runnable::run);
    store.readBarrier().whenCompleteAsync((_, failure) -> {
      if (failure != null) {
        enforced.completeExceptionally(failure);
        return;
      }
      Runnable release = () -> enforced.complete(null);
      waiting.add(release);
      enforced.whenComplete((_, _) -> waiting.remove(release));
      releaseIfCurrent();
    }, workers);
    return enforced;
  }

  @Override
  public void reportEnforcement(ReportEnforcementRequest request, StreamObserver<ReportEnforcementResponse> observer) {
    reported = Optional.of(request);
    releaseIfCurrent();
    Calls.answer(observer, () -> CompletableFuture.completedFuture(ReportEnforcementResponse.getDefaultInstance()));
  }

  private void releaseIfCurrent() {
    // In this order: a call that is added later may need a newer state than the one that is read here.
    Set<Runnable> calls = Set.copyOf(waiting);
    ReportEnforcementRequest.Builder stored = ReportEnforcementRequest.newBuilder();
    policy.in(store.view()).ifPresent(current -> stored.setPolicy(current.message()));
    if (reported.map(stored.build()::equals).orElse(!hasDockerApi)) {
      calls.forEach(Runnable::run);
    }
  }
}
