package io.swarmd.swarmd.leave;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DepartureGrpc;
import io.swarmd.api.v1.LeaveSwarmProgress;
import io.swarmd.api.v1.LeaveSwarmRequest;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.swarmd.failure.FailureMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket in a node's state directory through which its own machine makes it leave. Every node has it while it runs, unlike
 * the control socket, which only managers have.
 */
public final class NodeSocket implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(NodeSocket.class);
  private static final String NAME = "node.sock";

  private final Optional<ControlSocket> socket;

  private NodeSocket(Optional<ControlSocket> socket) {
    this.socket = socket;
  }

  /** Serves the socket; if its path is too long, logs that and continues without it. */
  public static NodeSocket open(Path stateDirectory, NodeIdentity identity, LeaveCoordinator departure) {
    try {
      return new NodeSocket(Optional.of(ControlSocket.open(in(stateDirectory), identity,
          Authorization.controlSocket(() -> identity.current().asLocalCaller()),
          List.of(new LeaveService(departure)))));
    } catch (IdentityException unusable) {
      log.warn("'swarmd leave' cannot reach this node while it runs: {}", unusable.getMessage());
      return new NodeSocket(Optional.empty());
    }
  }

  public static Path in(Path stateDirectory) {
    return stateDirectory.resolve(NAME);
  }

  @Override
  public void close() {
    socket.ifPresent(ControlSocket::close);
  }

  /** The leave call over gRPC. Uses a thread per call; there is rarely more than one. */
  private static final class LeaveService extends DepartureGrpc.DepartureImplBase {

    private final LeaveCoordinator departure;

    LeaveService(LeaveCoordinator departure) {
      this.departure = departure;
    }

    @Override
    public void leave(LeaveSwarmRequest request, StreamObserver<LeaveSwarmProgress> observer) {
      ((ServerCallStreamObserver<?>) observer).setOnCancelHandler(
          () -> log.info("the client that made this node leave has disconnected"));
      Thread.ofVirtual().name("leave").start(() -> run(request, observer));
    }

    @Override
    public void planLeave(LeaveSwarmRequest request, StreamObserver<ChangePlan> observer) {
      Calls.answer(observer, () -> CompletableFuture.supplyAsync(() -> departure.plan(request), Thread::startVirtualThread));
    }

    private void run(LeaveSwarmRequest request, StreamObserver<LeaveSwarmProgress> observer) {
      try {
        departure.leaveAndRemove(request, progress -> observer.onNext(
            LeaveSwarmProgress.newBuilder().setText(progress.text()).setWarning(progress.warning()).build()));
        observer.onCompleted();
        departure.end(Optional.empty());
      } catch (LeaveCoordinator.Refused refused) {
        observer.onError(Status.FAILED_PRECONDITION.withDescription(refused.getMessage()).asRuntimeException());
      } catch (RuntimeException failure) {
        log.error("the node did not leave", failure);
        observer.onError(Status.INTERNAL.withDescription(FailureMessage.of(failure)).asRuntimeException());
        departure.end(Optional.of(FailureMessage.of(failure)));
      }
    }
  }
}
