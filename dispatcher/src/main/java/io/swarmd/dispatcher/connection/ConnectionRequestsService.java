package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AskForConnectionRequest;
import io.swarmd.api.v1.AskForConnectionResponse;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.ConnectionRequestsGrpc;
import io.swarmd.api.v1.ListenForConnectionsRequest;
import io.swarmd.dispatcher.service.GrpcOutlet;
import io.swarmd.identity.Caller;
import io.swarmd.identity.transport.Responses;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The ConnectionRequests service of a manager. It exists once and forwards each call to the {@link NodeCalls} of the current
 * leadership term.
 */
public final class ConnectionRequestsService extends ConnectionRequestsGrpc.ConnectionRequestsImplBase {

  private static final Status NOT_LEADING = Status.UNAVAILABLE.withDescription("this manager does not lead");

  private final Supplier<Optional<NodeCalls>> leading;
  private final Executor encoding;

  /** @param encoding encodes and sends messages, in order for each stream */
  public ConnectionRequestsService(Supplier<Optional<NodeCalls>> leading, Executor encoding) {
    this.leading = leading;
    this.encoding = encoding;
  }

  @Override
  public void listen(ListenForConnectionsRequest request, StreamObserver<ConnectionRequest> node) {
    String nodeId = Caller.current().nodeId();
    leading.get().ifPresentOrElse(
        calls -> GrpcOutlet.open(node, encoding, outlet -> calls.listen(nodeId, outlet)),
        () -> node.onError(NOT_LEADING.asRuntimeException()));
  }

  @Override
  public void ask(AskForConnectionRequest request, StreamObserver<AskForConnectionResponse> observer) {
    leading.get().ifPresentOrElse(
        calls -> Responses.sendLater(observer,
            calls.requestConnection(request).thenApply(_ -> AskForConnectionResponse.getDefaultInstance())),
        () -> observer.onError(NOT_LEADING.asRuntimeException()));
  }
}
