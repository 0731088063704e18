package io.swarmd.swarmd.stuck;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.StatusesGrpc;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Refuses users' calls while the store is stuck: writes would wait until they time out, and the stored status would show no
 * problem. Heartbeats, backups and reports still pass.
 *
 * @param reason present while the store is stuck
 */
public record StuckStoreGate(Supplier<Optional<String>> reason) implements ServerInterceptor {
  private static final Set<String> REFUSED = Set.of(ControlGrpc.SERVICE_NAME, StacksGrpc.SERVICE_NAME, StatusesGrpc.SERVICE_NAME);

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<String> refusal = reason.get();
    if (refusal.isEmpty() || !REFUSED.contains(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    call.close(Status.UNAVAILABLE.withDescription(refusal.get()), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
