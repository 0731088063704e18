package io.swarmd.dispatcher.move;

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
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/** Asks nodes for their local volumes. Thread-safe. */
public record NodeVolumeCalls(NodeRpc rpc) {

  /** A manager has a thousand calls to nodes open at most. */
  private static final int AT_ONCE = 100;
  private static final Duration LISTING = Duration.ofSeconds(10);
  private static final Duration REMOVAL = Duration.ofSeconds(50);

  /** Returns each node's answer by its id. A node that fails has the reason in it. */
  public CompletableFuture<Map<String, NodeVolumes>> ask(List<String> nodeIds, LocalVolumesCall call) {
    Map<String, NodeVolumes> answers = new ConcurrentHashMap<>();
    Queue<String> waiting = new ConcurrentLinkedQueue<>(nodeIds);
    return CompletableFuture.allOf(IntStream.range(0, Math.min(AT_ONCE, nodeIds.size()))
        .mapToObj(_ -> askNext(waiting, call, answers)).toArray(CompletableFuture[]::new)).thenApply(_ -> answers);
  }

  private CompletableFuture<Void> askNext(Queue<String> waiting, LocalVolumesCall call, Map<String, NodeVolumes> answers) {
    String nodeId = waiting.poll();
    return nodeId == null ? CompletableFuture.completedFuture(null)
        : rpc.call(OpenConnection.newBuilder().setNodeId(nodeId).setLocalVolumes(call).build(),
                call.getRemove() ? REMOVAL : LISTING)
            .thenApply(answer -> NodeRpc.parse(NodeVolumes.parser(), answer)).exceptionally(NodeVolumeCalls::failed)
            .thenCompose(answer -> {
              answers.put(nodeId, answer);
              return askNext(waiting, call, answers);
            });
  }

  private static NodeVolumes failed(Throwable failure) {
    Status status = Status.fromThrowable(FailureCause.of(failure));
    return NodeVolumes.newBuilder()
        .setError(Objects.requireNonNullElse(status.getDescription(), status.getCode().name())).build();
  }
}
