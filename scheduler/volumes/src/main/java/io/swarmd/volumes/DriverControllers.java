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
   * Has a node call the controller of one of its plugins. Does not block. A failure of the plugin is an answer. If the node
   * cannot be reached, the future fails as a call by gRPC does.
   */
  CompletableFuture<DriverAnswer> call(String nodeId, DriverCall call);

  /** Allows calls only while this manager leads. A former leader's late call could undo its successor's work. */
  default DriverControllers whileLeading(Store store) {
    return (nodeId, call) -> store.readBarrier().thenCompose(known -> store.leading().isPresent() ? call(nodeId, call)
        : CompletableFuture.failedFuture(Status.UNAVAILABLE.withDescription("another manager leads").asRuntimeException()));
  }
}
