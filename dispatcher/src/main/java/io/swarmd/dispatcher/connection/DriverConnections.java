package io.swarmd.dispatcher.connection;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Channel;
import io.grpc.Status;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.api.v1.OpenConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Calls controllers of CSI plugins on nodes, each over a connection of its own (dispatch sheet, 12.6). Thread-safe. */
public final class DriverConnections {

  /** Nodes let a driver work for two minutes, and need some time to connect. */
  private static final Duration LIMIT = Duration.ofSeconds(150);

  private final Channel manager;

  /** @param manager reaches the {@link TaskConnectionsService} of this manager as a local caller */
  public DriverConnections(Channel manager) {
    this.manager = manager;
  }

  /** Fails with a gRPC status if the node cannot be reached. A failure of the driver is an answer. */
  public CompletableFuture<DriverAnswer> call(String nodeId, DriverCall call) {
    return WholeAnswer.to(OpenConnection.newBuilder().setNodeId(nodeId).setDriver(call).build(), manager, LIMIT)
        .thenApply(answer -> {
          try {
            return DriverAnswer.parseFrom(answer);
          } catch (InvalidProtocolBufferException unreadable) {
            throw Status.INTERNAL.withDescription("the node's answer cannot be read").withCause(unreadable).asRuntimeException();
          }
        });
  }
}
