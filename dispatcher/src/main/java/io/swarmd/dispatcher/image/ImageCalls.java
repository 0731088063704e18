package io.swarmd.dispatcher.image;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.dispatcher.connection.NodeRpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends image requests to a node. */
@FunctionalInterface
public interface ImageCalls {

  /** For managers that cannot call nodes. */
  ImageCalls NONE = (_, _, _) -> CompletableFuture.failedFuture(new IllegalStateException("this node has no images"));

  /** Returns the response type that the call specifies. Fails with a gRPC status if the node is unreachable or rejects it. */
  CompletableFuture<ByteString> send(String nodeId, ImageCall call, Duration timeout);

  static ImageCalls over(NodeRpc rpc) {
    return (nodeId, call, timeout) -> rpc.call(OpenConnection.newBuilder().setNodeId(nodeId).setImage(call).build(), timeout);
  }
}
