package io.swarmd.raftstore.transport;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.RaftTransportGrpc;
import io.swarmd.api.v1.StateReport;
import io.swarmd.loop.FailureCause;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/** Handles calls from peers; a service for the node's gRPC server. */
public final class Incoming {

  /** The manager that handles the calls. */
  public interface Host {

    /**
     * The Raft server that takes a call.
     *
     * @param addressee the peer that the caller wants to reach
     * @param adding whether the caller is a leader that is adding the addressee to the group
     * @throws StatusException when this manager is not that peer, or does not take part yet
     */
    RaftServer serverFor(PeerId addressee, boolean adding) throws StatusException;

    /**
     * Called before a reply to a leader's entries is sent.
     *
     * @throws IOException when it must not be sent
     */
    void acknowledging(AppendEntriesReplyProto reply) throws IOException;

    /**
     * Called before a reply to a candidate is sent.
     *
     * @return the reply to send
     * @throws IOException when none must be sent
     */
    RequestVoteReplyProto voting(RequestVoteRequestProto request, RequestVoteReplyProto reply)
        throws IOException, InterruptedException;

    /** Completes once it is confirmed that this manager still leads, or at once when it does not believe that it leads. */
    CompletableFuture<Void> stillLeads();

    /** Rejects a peer whose requests Ratis must not see. */
    void admit(PeerId peer) throws StatusException;

    /**
     * Called before Ratis sees a leader's entries or heartbeat.
     *
     * @param acknowledged the last index that the leader knows this manager to have had, or -1
     */
    void appending(PeerId leader, AppendEntriesRequestProto request, long acknowledged);

    /** Whether the log has synced this entry, and so all before it, and this manager is still in the leader's term. */
    boolean mayAcknowledge(TermIndex entry, long leaderTerm);

    InstallSnapshotReplyProto install(RaftServer server, InstallSnapshotRequestProto chunk) throws IOException;

    StateReport compare(StateReport report) throws StatusException;

    /** A peer has called from this address. */
    void heardFrom(PeerId peer, String address);

    /**
     * A peer has started to send entries or heartbeats.
     *
     * @param lease the peer's lease as a leader
     * @return must be run when this stream ends
     */
    Runnable streamOpened(PeerId peer, Lease lease);
  }

  private final Host host;
  private final OrderedAppends appends;

  public Incoming(Host host) {
    this.host = host;
    this.appends = new OrderedAppends(host::mayAcknowledge);
  }

  /** The service definition to bind. */
  public ServerServiceDefinition service() {
    ServerServiceDefinition methods = ServerServiceDefinition.builder(Frames.SERVICE)
        .addMethod(Frames.APPEND_ENTRIES, ServerCalls.asyncBidiStreamingCall(this::entries))
        .addMethod(Frames.HEARTBEATS, ServerCalls.asyncBidiStreamingCall(this::entries))
        .addMethod(Frames.REQUEST_VOTE, ServerCalls.asyncUnaryCall(this::vote))
        .addMethod(Frames.AGREE_TO_ELECTION, ServerCalls.asyncUnaryCall(this::vote))
        .addMethod(Frames.START_ELECTION, ServerCalls.asyncUnaryCall((request, reply) -> answer(reply,
            request.getServerRequest(),
            server -> CompletableFuture.completedFuture(server.startLeaderElection(request)))))
        .addMethod(Frames.READ_INDEX, ServerCalls.asyncUnaryCall((request, reply) -> answer(reply,
            request.getServerRequest(), server -> host.stillLeads().thenCompose(sure -> readIndex(server, request)))))
        .addMethod(Frames.INSTALL_SNAPSHOT, ServerCalls.asyncUnaryCall((request, reply) -> answer(reply,
            request.getServerRequest(), server -> CompletableFuture.completedFuture(install(server, request)))))
        .addMethod(RaftTransportGrpc.getCompareStatesMethod(), ServerCalls.asyncUnaryCall(this::compare))
        .build();
    return ServerInterceptors.intercept(methods, new Sender.Check());
  }

  private InstallSnapshotReplyProto install(RaftServer server, InstallSnapshotRequestProto chunk)
      throws IOException, InterruptedException {
    if (chunk.getSnapshotChunk().getDone()) {
      return appends.betweenWrites(server, () -> host.install(server, chunk));
    }
    return host.install(server, chunk);
  }

  private void compare(StateReport request, StreamObserver<StateReport> reply) {
    try {
      reply.onNext(host.compare(request.toBuilder().setPeer(Sender.KEY.get().peer().toString()).build()));
      reply.onCompleted();
    } catch (StatusException | RuntimeException failure) {
      reply.onError(status(failure));
    }
  }

  private void vote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
    answer(reply, request.getServerRequest(),
        server -> CompletableFuture.completedFuture(host.voting(request, server.requestVote(request))));
  }

  private static CompletableFuture<ReadIndexReplyProto> readIndex(RaftServer server, ReadIndexRequestProto request) {
    try {
      return server.readIndexAsync(request);
    } catch (IOException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  @FunctionalInterface
  private interface Method<A> {
    CompletableFuture<A> run(RaftServer server) throws IOException, InterruptedException;
  }

  private <A> void answer(StreamObserver<A> reply, RaftRpcRequestProto request, Method<A> method) {
    try {
      host.admit(Sender.KEY.get().peer());
      method.run(serverFor(request, Sender.KEY.get(), false)).whenComplete((answer, failure) -> {
        if (failure != null) {
          reply.onError(status(failure));
        } else {
          reply.onNext(answer);
          reply.onCompleted();
        }
      });
    } catch (Exception failure) {
      reply.onError(status(failure));
    }
  }

  private RaftServer serverFor(RaftRpcRequestProto request, Sender sender, boolean adding) throws StatusException {
    PeerId requestor = PeerId.parse(request.getRequestorId().toStringUtf8());
    if (!requestor.equals(sender.peer())) {
      throw Status.PERMISSION_DENIED.withDescription(
          "raft peer " + sender.peer() + " speaks for " + requestor).asException();
    }
    RaftServer server = host.serverFor(PeerId.of(RaftPeerId.valueOf(request.getReplyId())), adding);
    host.heardFrom(sender.peer(), sender.address());
    return server;
  }

  private StreamObserver<AppendEntriesRequestProto> entries(StreamObserver<AppendEntriesReplyProto> replies) {
    return new EntryStream(Sender.KEY.get(), replies);
  }

  private static StatusException status(Throwable failure) {
    Throwable cause = FailureCause.of(failure);
    return cause instanceof StatusException known
        ? known : Status.UNAVAILABLE.withDescription(cause.toString()).withCause(cause).asException();
  }

  /**
   * A leader's entries or heartbeats. Requests are processed in order, and each is answered when it is done. A failed request
   * ends the stream, so that no request stays unanswered on an open stream.
   */
  private final class EntryStream implements StreamObserver<AppendEntriesRequestProto> {

    private final Sender sender;
    private final StreamObserver<AppendEntriesReplyProto> replies;
    private Optional<Runnable> atEnd = Optional.empty();
    private boolean ended;

    EntryStream(Sender sender, StreamObserver<AppendEntriesReplyProto> replies) {
      this.sender = sender;
      this.replies = replies;
    }

    @Override
    public void onNext(AppendEntriesRequestProto request) {
      try {
        RaftServer server = serverFor(request.getServerRequest(), sender, request.getInitializing());
        host.appending(sender.peer(), request, sender.acknowledged());
        host.admit(sender.peer());
        opened();
        appends.append(server, request)
            .whenComplete((reply, failure) -> {
              if (failure != null) {
                end(status(failure));
              } else {
                acknowledge(reply);
              }
            });
      } catch (Exception failure) {
        end(status(failure));
      }
    }

    private synchronized void opened() {
      if (atEnd.isEmpty() && !ended) {
        atEnd = Optional.of(host.streamOpened(sender.peer(), sender.lease()));
      }
    }

    private void over() {
      ended = true;
      atEnd.ifPresent(Runnable::run);
      atEnd = Optional.empty();
    }

    private void acknowledge(AppendEntriesReplyProto reply) {
      try {
        host.acknowledging(reply);
        reply(reply);
      } catch (IOException refused) {
        end(status(refused));
      }
    }

    private synchronized void reply(AppendEntriesReplyProto reply) {
      if (!ended) {
        replies.onNext(reply);
      }
    }

    private synchronized void end(StatusException status) {
      if (!ended) {
        over();
        replies.onError(status);
      }
    }

    @Override
    public synchronized void onError(Throwable broken) {
      over();
    }

    @Override
    public synchronized void onCompleted() {
      if (!ended) {
        over();
        replies.onCompleted();
      }
    }
  }
}
