package io.swarmd.embed.memory;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import io.swarmd.identity.Caller;
import java.util.Optional;
import java.util.Set;

/** Sends the calling node's id to a manager, because there are no certificates inside one program. */
record CallerHeader(Caller self) implements ServerInterceptor {

  private static final Metadata.Key<String> NODE = Metadata.Key.of("swarm-node", Metadata.ASCII_STRING_MARSHALLER);

  /** Adds the node's id to all calls on the channel. */
  static Channel of(String nodeId, Channel channel) {
    Metadata header = new Metadata();
    header.put(NODE, nodeId);
    return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(header));
  }

  /** A call without a node id comes from the program itself, which counts as the manager's own machine. */
  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String nodeId = headers.get(NODE);
    Caller caller = nodeId == null ? self
        : new Caller(nodeId, Set.of(Caller.WORKER), self.organization(), "", Optional.empty());
    return Contexts.interceptCall(Context.current().withValue(Caller.KEY, caller), call, headers, next);
  }
}
