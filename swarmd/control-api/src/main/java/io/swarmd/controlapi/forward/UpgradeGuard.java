package io.swarmd.controlapi.forward;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.model.release.Additions;
import io.swarmd.store.Store;
import io.swarmd.store.release.SwarmRelease;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Refuses the users' calls that this release has added or changed while the swarm is upgrading. Followers do so too, as a leader
 * of the previous release would ignore what it does not know.
 */
record UpgradeGuard(Store store, Additions additions, Executor executor) {

  /** Each release replaces this list. */
  private static final Map<String, String> CHANGED = Map.of(
      StacksGrpc.getDeployStackMethod().getFullMethodName(), "a stack deploy",
      StacksGrpc.getApplyStackMethod().getFullMethodName(), "a stack deploy",
      StacksGrpc.getRollBackStackMethod().getFullMethodName(), "a stack rollback");

  /** Returns the listener to use in place of that of the call's handler or relay. */
  <Q, R> ServerCall.Listener<Q> guard(ServerCall<Q, R> call, ServerCall.Listener<Q> listener) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    if (!Port.isOnlyForUsers(method.getServiceName()) || !method.getType().clientSendsOneMessage()
        || !SwarmRelease.isUpgrading(store.view())) {
      return listener;
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      private Optional<String> operation = Optional.empty();

      @Override
      public void onMessage(Q request) {
        operation = changedOperation(method, request);
        super.onMessage(request);
      }

      // Handlers and relays of such calls do nothing before this.
      @Override
      public void onHalfClose() {
        if (operation.isEmpty()) {
          super.onHalfClose();
          return;
        }
        // A manager that has just started may not have applied the end of the upgrade yet.
        Runnable decide = Context.current().wrap(this::refuseOrPass);
        var _ = store.readBarrier().whenComplete((_, _) -> executor.execute(decide));
      }

      private void refuseOrPass() {
        if (call.isCancelled()) {
          return;
        }
        Optional<String> refusal = SwarmRelease.refusal(store.view(), operation.orElseThrow());
        if (refusal.isPresent()) {
          call.close(Status.FAILED_PRECONDITION.withDescription(refusal.get()), new Metadata());
        } else {
          super.onHalfClose();
        }
      }
    };
  }

  private Optional<String> changedOperation(MethodDescriptor<?, ?> method, Object request) {
    if (additions.hasCall(method.getFullMethodName())) {
      return Optional.of("the call " + method.getBareMethodName());
    }
    return Optional.ofNullable(CHANGED.get(method.getFullMethodName())).or(() -> additions.anyIn((Message) request));
  }
}
