package io.swarmd.dispatcher.connection;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Task;
import io.swarmd.api.v1.FindTaskRequest;
import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.identity.Caller;
import io.swarmd.loop.Environment;
import io.swarmd.model.task.TaskName;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.group.ManagerGroup;
import java.util.Optional;

/**
 * Connects clients with tasks, on every manager (dispatch sheet, section 12). A follower finds only tasks that have already been
 * replicated to it.
 */
public final class TaskConnectionsService extends TaskConnectionsGrpc.TaskConnectionsImplBase {

  private final Store store;
  private final StoredPolicy policy = new StoredPolicy();
  private final Connections connections;
  private final ConnectionRequester asking;

  /** @param leader a channel that always reaches the current leader */
  public TaskConnectionsService(Environment environment, Store store, ManagerGroup group, Channel leader,
      ConnectionLimits limits) {
    this.store = store;
    this.connections = new Connections(environment, limits);
    this.asking = new ConnectionRequester(connections, group, leader, limits);
  }

  @Override
  public void findTask(FindTaskRequest request, StreamObserver<FindTaskResponse> answer) {
    try {
      TaskSearch search = new TaskSearch(policy.visibleTo(CallingUser.current(), store.view()));
      Task task = request.getByPlace()
          ? search.findOrPlaced(request.getReference()) : search.find(request.getReference());
      answer.onNext(FindTaskResponse.newBuilder().setTaskId(task.getId()).setName(TaskName.of(task))
          .setServiceName(task.getServiceAnnotations().getName()).setNodeId(task.getNodeId()).build());
      answer.onCompleted();
    } catch (StatusRuntimeException refused) {
      answer.onError(refused);
    }
  }

  @Override
  public StreamObserver<ToTask> connect(StreamObserver<FromTask> answers) {
    ServerCallStreamObserver<FromTask> call = (ServerCallStreamObserver<FromTask>) answers;
    call.disableAutoRequest();
    Client client = new Client(new ConnectionEnd<>(call), Caller.current());
    call.setOnReadyHandler(client.side::ready);
    call.setOnCancelHandler(client::left);
    client.side.request();
    return client;
  }

  @Override
  public StreamObserver<FromTask> carry(StreamObserver<ToTask> answers) {
    ServerCallStreamObserver<ToTask> call = (ServerCallStreamObserver<ToTask>) answers;
    call.disableAutoRequest();
    Node node = new Node(new ConnectionEnd<>(call), Caller.current().nodeId());
    call.setOnReadyHandler(node.side::ready);
    call.setOnCancelHandler(node::lost);
    node.side.request();
    return node;
  }

  /** Ends all connections, because this manager is stopping. */
  public void endStreams() {
    connections.endAll();
  }

  /** Handles the call of a client. Its methods are called one at a time. */
  private final class Client implements StreamObserver<ToTask> {

    private final ConnectionEnd<FromTask> side;
    private final Caller caller;
    private Optional<String> id = Optional.empty();

    Client(ConnectionEnd<FromTask> side, Caller caller) {
      this.side = side;
      this.caller = caller;
    }

    @Override
    public void onNext(ToTask message) {
      if (id.isPresent()) {
        connections.find(id.get()).ifPresent(connection -> connection.fromClient(message));
      } else {
        id = asking.open(store.view(), message, side, caller);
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
        side.fail(ConnectionRequester.NOTHING_ASKED);
      }
    }
  }

  /** Handles the call of a node that opens a requested connection. Its methods are called one at a time. */
  private final class Node implements StreamObserver<FromTask> {

    private final ConnectionEnd<ToTask> side;
    private final String nodeId;
    private Optional<String> id = Optional.empty();

    Node(ConnectionEnd<ToTask> side, String nodeId) {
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
        side.request();
      } else {
        side.fail(Status.NOT_FOUND.withDescription("nobody waits for this connection"));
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
      side.complete();
    }
  }
}
