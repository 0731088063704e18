package io.swarmd.dispatcher.image;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.ImageCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends image requests to a node. */
@FunctionalInterface
public interface ImageCalls {

  /** Returns the answer that the call's message names. Fails with a gRPC status if the node cannot be reached or refuses. */
  CompletableFuture<ByteString> ask(String nodeId, ImageCall call, Duration limit);
}
