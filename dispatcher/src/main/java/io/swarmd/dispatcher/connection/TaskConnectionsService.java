package io.swarmd.dispatcher.connection;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Task;
import io.swarmd.api.v1.AskForConnectionRequest;
import io.swarmd.api.v1.AskForConnectionResponse;
import io.swarmd.api.v1.ConnectionRequestsGrpc;
import io.swarmd.api.v1.FindTaskRequest;
import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.identity.Caller;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.task.TaskName;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.group.ManagerGroup;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Connects clients with tasks, on every manager (docs/reference/dispatch/connections.md, section 12). A follower finds only tasks
 * that have already been replicated to it.
 */
public final class TaskConnectionsService extends TaskConnectionsGrpc.TaskConnectionsImplBase {

  private final Store store;
  private final StoredPolicy policy = new StoredPolicy();
  private final Connections connections;
  private final EventLoop loop;
  private final Supplier<Optional<NodeCalls>> leading;
  private final Channel leader;
  private final ConnectionLimits limits;
  private final ConnectionRequester requester;

  /**
   * @param leading the streams to the nodes, while this manager leads
   * @param leader a channel that always reaches the current leader; used while this manager does not lead
   */
  public TaskConnectionsService(Environment environment, Store store, ManagerGroup group, Supplier<Optional<NodeCalls>> leading,
      Channel leader, ConnectionLimits limits) {
    this.store = store;
    this.loop = environment.newLoop("task-connections");
    this.leading = leading;
    this.leader = leader;
    this.limits = limits;
    this.connections = new Connections(environment, loop, limits);
    this.requester = new ConnectionRequester(connections, store, group, this::requestViaLeader);
  }

  /** This manager's own calls to nodes. */
  public NodeRpc rpc() {
    return new NodeRpc(loop, connections, requester);
  }

  private CompletableFuture<Void> requestViaLeader(AskForConnectionRequest request) {
    Optional<NodeCalls> own = leading.get();
    if (own.isPresent()) {
      CompletableFuture<Void> sent = own.get().requestConnection(request);
      // A term that has just ended drops the request.
      loop.schedule(limits.opening(), () -> sent.completeExceptionally(NodeCalls.REPLACED.asRuntimeException()));
      return sent;
    }
    CompletableFuture<Void> sent = new CompletableFuture<>();
    ConnectionRequestsGrpc.newStub(leader).withDeadlineAfter(limits.opening().toMillis(), TimeUnit.MILLISECONDS)
        .ask(request, new StreamObserver<>() {
          @Override
          public void onNext(AskForConnectionResponse response) {
            sent.complete(null);
          }

          @Override
          public void onError(Throwable failure) {
            sent.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        });
    return sent;
  }

  @Override
  public void findTask(FindTaskRequest request, StreamObserver<FindTaskResponse> observer) {
    try {
      TaskSearch search = new TaskSearch(policy.visibleTo(CallingUser.current(), store.view()));
      Task task = request.getByPlace()
          ? search.findIncludingSlots(request.getReference()) : search.find(request.getReference());
      observer.onNext(FindTaskResponse.newBuilder().setTaskId(task.getId()).setName(TaskName.of(task))
          .setServiceName(task.getServiceAnnotations().getName()).setNodeId(task.getNodeId()).build());
      observer.onCompleted();
    } catch (StatusRuntimeException refused) {
      observer.onError(refused);
    }
  }

  @Override
  public StreamObserver<ToTask> connect(StreamObserver<FromTask> responses) {
    ServerCallStreamObserver<FromTask> call = (ServerCallStreamObserver<FromTask>) responses;
    call.disableAutoRequest();
    Client client = new Client(new ServerCallEnd<>(call), Caller.current());
    call.setOnCancelHandler(client::left);
    client.side.request(1);
    return client;
  }

  @Override
  public StreamObserver<FromTask> carry(StreamObserver<ToTask> responses) {
    ServerCallStreamObserver<ToTask> call = (ServerCallStreamObserver<ToTask>) responses;
    call.disableAutoRequest();
    Node node = new Node(new ServerCallEnd<>(call), Caller.current().nodeId());
    call.setOnCancelHandler(node::lost);
    node.side.request(1);
    return node;
  }

  /** Ends all connections, because this manager is stopping. */
  public void endStreams() {
    connections.endAll();
  }

  /** Handles the call of a client. Its methods are called one at a time. */
  private final class Client implements StreamObserver<ToTask> {

    private final Connection.End<FromTask> side;
    private final Caller caller;
    private Optional<String> id = Optional.empty();

    Client(Connection.End<FromTask> side, Caller caller) {
      this.side = side;
      this.caller = caller;
    }

    @Override
    public void onNext(ToTask message) {
      if (id.isPresent()) {
        connections.find(id.get()).ifPresent(connection -> connection.fromClient(message));
      } else {
        id = requester.open(message, side, caller.isLocal() ? Optional.empty() : Optional.of(caller.nodeId()),
            CallingUser.current());
      }
    }

    @Override
    public void onError(Throwable failure) {
      left();
    }

    void left() {
      id.ifPresent(open -> connections.end(open, Status.CANCELLED));
    }

    @Override
    public void onCompleted() {
      id.flatMap(connections::find).ifPresent(Connection::clientCompleted);
      if (id.isEmpty()) {
        side.end(ConnectionRequester.MISSING_TARGET);
      }
    }
  }

  /** Handles the call of a node that opens a requested connection. Its methods are called one at a time. */
  private final class Node implements StreamObserver<FromTask> {

    private final Connection.End<ToTask> side;
    private final String nodeId;
    private Optional<String> id = Optional.empty();

    Node(Connection.End<ToTask> side, String nodeId) {
      this.side = side;
      this.nodeId = nodeId;
    }

    @Override
    public void onNext(FromTask message) {
      if (id.isPresent() && message.hasRefusal()) {
        connections.end(id.get(), Status.FAILED_PRECONDITION.withDescription(message.getRefusal()));
      } else if (id.isPresent()) {
        connections.find(id.get()).ifPresent(connection -> connection.fromNode(message));
      } else if (connections.find(message.getConnectionId(), nodeId).filter(waiting -> waiting.join(side)).isPresent()) {
        id = Optional.of(message.getConnectionId());
        side.request(1);
      } else {
        side.end(Status.NOT_FOUND.withDescription("nobody waits for this connection"));
      }
    }

    @Override
    public void onError(Throwable failure) {
      lost();
    }

    void lost() {
      id.ifPresent(open -> connections.end(open, Status.UNAVAILABLE.withDescription("the connection to the node is lost")));
    }

    @Override
    public void onCompleted() {
      id.ifPresent(open -> connections.end(open, Status.OK));
      side.end(Status.OK);
    }
  }
}
