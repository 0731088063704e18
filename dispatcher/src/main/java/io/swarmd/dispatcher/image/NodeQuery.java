package io.swarmd.dispatcher.image;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Sends one call about images to one or many nodes.
 *
 * @param <T> the response type
 */
record NodeQuery<T extends Message>(ImageCall call, Parser<T> parser, Duration timeout) {

  /** A node may have to save the image first. */
  private static final Duration SAVE_TIMEOUT = Duration.ofMinutes(10);

  static NodeQuery<ImageDescription> brief(String reference, Duration timeout) {
    return describing(DescribeImageRequest.newBuilder().setReference(reference).setBrief(true), timeout);
  }

  static NodeQuery<ImageDescription> withManifest(String reference) {
    return describing(DescribeImageRequest.newBuilder().setReference(reference), SAVE_TIMEOUT);
  }

  private static NodeQuery<ImageDescription> describing(DescribeImageRequest.Builder request, Duration timeout) {
    return new NodeQuery<>(ImageCall.newBuilder().setDescribe(request).build(), ImageDescription.parser(), timeout);
  }

  /** The ready nodes that run containers, without Docker Engines, which do not know the call. */
  static List<Node> queryable(StoreView view) {
    return view.all(Table.NODE).stream().filter(NodeQuery::isQueryable).toList();
  }

  static boolean isQueryable(Node node) {
    return node.getStatus().getState() == NodeStatus.State.READY && NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE
        && !NetworkCarrier.runsProcesses(node.getDescription());
  }

  CompletableFuture<T> query(String nodeId, ImageCalls nodes) {
    return nodes.send(nodeId, call, timeout).thenApply(response -> NodeRpc.parse(parser, response));
  }

  /** A node's response or failure. */
  record Outcome<T>(T response, Throwable failure) {

    boolean isAnswer() {
      return failure == null;
    }
  }

  /** Queries many nodes; completes when each has responded or failed. */
  CompletableFuture<Map<String, Outcome<T>>> queryAll(Collection<String> nodeIds, ImageCalls nodes) {
    return NodeRpc.callEach(nodeIds, nodeId -> query(nodeId, nodes).handle(Outcome::new));
  }
}
