package io.swarmd.volumes;

import io.grpc.Status;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.store.Store;
import java.util.concurrent.CompletableFuture;

/** Calls the CSI controllers, which run on nodes. */
@FunctionalInterface
public interface DriverControllers {

  /** For clusters whose nodes have no CSI plugins. */
  DriverControllers NONE = (nodeId, call) -> CompletableFuture.failedFuture(
      Status.UNAVAILABLE.withDescription("this cluster has no CSI plugins").asRuntimeException());

  /**
   * Calls a plugin's controller through a node. Non-blocking. A plugin failure is returned as a response. If the node is
   * unreachable, the future fails like a gRPC call.
   */
  CompletableFuture<DriverAnswer> call(String nodeId, DriverCall call);

  /** Allows calls only while this manager leads. A former leader's late call could undo its successor's work. */
  default DriverControllers whileLeading(Store store) {
    return (nodeId, call) -> store.readBarrier().thenCompose(known -> store.leading().isPresent() ? call(nodeId, call)
        : CompletableFuture.failedFuture(Status.UNAVAILABLE.withDescription("the leader has changed").asRuntimeException()));
  }
}
