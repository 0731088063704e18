package io.swarmd.dispatcher.data;

import io.grpc.Status;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.loop.FailureCause;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Queries nodes for their local volumes. Thread-safe. */
public record NodeVolumeCalls(NodeRpc rpc) {

  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(50);

  /** Returns each node's response by its id. That of a failed node has the reason. */
  public CompletableFuture<Map<String, NodeVolumes>> query(List<String> nodeIds, LocalVolumesCall call) {
    return NodeRpc.callEach(nodeIds, nodeId -> rpc.call(
            OpenConnection.newBuilder().setNodeId(nodeId).setLocalVolumes(call).build(), call.getRemove() ? REMOVE_TIMEOUT
            : LIST_TIMEOUT)
        .thenApply(answer -> NodeRpc.parse(NodeVolumes.parser(), answer)).exceptionally(NodeVolumeCalls::failed));
  }

  private static NodeVolumes failed(Throwable failure) {
    Status status = Status.fromThrowable(FailureCause.of(failure));
    return NodeVolumes.newBuilder()
        .setError(Objects.requireNonNullElse(status.getDescription(), status.getCode().name())).build();
  }
}
