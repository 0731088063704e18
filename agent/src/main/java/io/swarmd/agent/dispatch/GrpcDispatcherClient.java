package io.swarmd.agent.dispatch;

import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.AssignmentsRequest;
import io.swarmd.api.AttachNetworkRequest;
import io.swarmd.api.AttachNetworkResponse;
import io.swarmd.api.DetachNetworkRequest;
import io.swarmd.api.DetachNetworkResponse;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.HeartbeatResponse;
import io.swarmd.api.ListenSubscriptionsRequest;
import io.swarmd.api.LogBrokerGrpc;
import io.swarmd.api.PublishLogsMessage;
import io.swarmd.api.PublishLogsResponse;
import io.swarmd.api.ResourceAllocatorGrpc;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.TasksMessage;
import io.swarmd.api.TasksRequest;
import io.swarmd.api.UpdateTaskStatusRequest;
import io.swarmd.api.UpdateTaskStatusResponse;
import io.swarmd.api.UpdateVolumeStatusRequest;
import io.swarmd.api.UpdateVolumeStatusResponse;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.ConnectionRequestsGrpc;
import io.swarmd.api.v1.ListenForConnectionsRequest;
import io.swarmd.api.v1.NetworksGrpc;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.api.v1.ReportUsageResponse;
import io.swarmd.api.v1.UsageReportsGrpc;
import io.swarmd.api.v1.WatchNetworksRequest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A dispatcher client over a gRPC channel. It does not own the channel, but returns it at the end. Observers run on the given
 * executor. The next message of a stream is requested only after the last one was handled, so a slow agent slows its manager down
 * instead of filling a queue. Thread-safe.
 */
public final class GrpcDispatcherClient implements DispatcherClient {

  /** A complete set of assignments may exceed gRPC's default limit (dispatch sheet, 9.5.1). */
  private static final int INBOUND_BYTES_MAX = Integer.MAX_VALUE;

  private final Channel channel;
  private final DispatcherGrpc.DispatcherStub stub;
  private final ResourceAllocatorGrpc.ResourceAllocatorStub allocator;
  private final LogBrokerGrpc.LogBrokerStub logs;
  private final NetworksGrpc.NetworksStub networks;
  private final ConnectionRequestsGrpc.ConnectionRequestsStub connections;
  private final UsageReportsGrpc.UsageReportsStub usage;
  private final Consumer<Boolean> closed;
  private final Set<Call> running = ConcurrentHashMap.newKeySet();

  /**
   * @param channel a channel to the manager that uses this node's certificate
   * @param callbacks runs the calls to observers
   * @param closed called at the end with whether the manager worked well; returns the channel
   */
  public GrpcDispatcherClient(Channel channel, Executor callbacks, Consumer<Boolean> closed) {
    this.channel = channel;
    this.stub = DispatcherGrpc.newStub(channel).withExecutor(callbacks).withMaxInboundMessageSize(INBOUND_BYTES_MAX);
    this.allocator = ResourceAllocatorGrpc.newStub(channel).withExecutor(callbacks);
    this.logs = LogBrokerGrpc.newStub(channel).withExecutor(callbacks);
    this.networks = NetworksGrpc.newStub(channel).withExecutor(callbacks).withMaxInboundMessageSize(INBOUND_BYTES_MAX);
    this.connections = ConnectionRequestsGrpc.newStub(channel).withExecutor(callbacks);
    this.usage = UsageReportsGrpc.newStub(channel).withExecutor(callbacks);
    this.closed = closed;
  }

  @Override
  public Call session(SessionRequest request, StreamObserver<SessionMessage> answers) {
    return call(request, answers, stub::session);
  }

  @Override
  public Call assignments(AssignmentsRequest request, StreamObserver<AssignmentsMessage> answers) {
    return call(request, answers, stub::assignments);
  }

  @Override
  public Call tasks(TasksRequest request, StreamObserver<TasksMessage> answers) {
    return call(request, answers, stub::tasks);
  }

  @Override
  public Call heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> answer) {
    return call(request, answer, stub::heartbeat);
  }

  @Override
  public Call updateTaskStatus(UpdateTaskStatusRequest request, StreamObserver<UpdateTaskStatusResponse> answer) {
    return call(request, answer, stub::updateTaskStatus);
  }

  @Override
  public Call updateVolumeStatus(UpdateVolumeStatusRequest request, StreamObserver<UpdateVolumeStatusResponse> answer) {
    return call(request, answer, stub::updateVolumeStatus);
  }

  @Override
  public Call attachNetwork(AttachNetworkRequest request, StreamObserver<AttachNetworkResponse> answer) {
    return call(request, answer, allocator::attachNetwork);
  }

  @Override
  public Call detachNetwork(DetachNetworkRequest request, StreamObserver<DetachNetworkResponse> answer) {
    return call(request, answer, allocator::detachNetwork);
  }

  @Override
  public Call listenSubscriptions(
      ListenSubscriptionsRequest request, StreamObserver<SubscriptionMessage> subscriptions) {
    return call(request, subscriptions, logs::listenSubscriptions);
  }

  @Override
  public Call watchNetworks(WatchNetworksRequest request, StreamObserver<NetworksMessage> messages) {
    return call(request, messages, networks::watchNetworks);
  }

  @Override
  public Call listenForConnections(StreamObserver<ConnectionRequest> requests) {
    return call(ListenForConnectionsRequest.getDefaultInstance(), requests, connections::listen);
  }

  @Override
  public Call reportProxyChecks(ReportProxyChecksRequest request, StreamObserver<ReportProxyChecksResponse> answer) {
    return call(request, answer, usage::reportProxyChecks);
  }

  @Override
  public Call reportUsage(ReportUsageRequest request, StreamObserver<ReportUsageResponse> answer) {
    return call(request, answer, usage::report);
  }

  @Override
  public Channel channel() {
    return channel;
  }

  @Override
  public LogCall publishLogs(Runnable ready, Runnable ended) {
    GrpcLogCall call = new GrpcLogCall(ready, over -> {
      running.remove(over);
      ended.run();
    });
    running.add(call);
    logs.publishLogs(call);
    return call;
  }

  private <Q extends Message, A extends Message> Call call(
      Q request, StreamObserver<A> answers, BiConsumer<Q, StreamObserver<A>> method) {
    Cancellable<Q, A> call = new Cancellable<>(answers);
    running.add(call);
    method.accept(request, call);
    return call;
  }

  @Override
  public void close(boolean succeeded) {
    running.forEach(Call::cancel);
    closed.accept(succeeded);
  }

  /** Forwards the answers of a call and can cancel it. */
  private final class Cancellable<Q, A> implements ClientResponseObserver<Q, A>, Call {

    private final StreamObserver<A> answers;
    private volatile ClientCallStreamObserver<Q> call;

    Cancellable(StreamObserver<A> answers) {
      this.answers = answers;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> started) {
      call = started;
    }

    @Override
    public void cancel() {
      running.remove(this);
      call.cancel("ended by the agent", null);
    }

    @Override
    public void onNext(A answer) {
      answers.onNext(answer);
    }

    @Override
    public void onError(Throwable failure) {
      running.remove(this);
      answers.onError(failure);
    }

    @Override
    public void onCompleted() {
      running.remove(this);
      answers.onCompleted();
    }
  }

  /** A stream of log lines over gRPC. */
  private static final class GrpcLogCall implements DispatcherClient.LogCall,
      ClientResponseObserver<PublishLogsMessage, PublishLogsResponse> {

    private final Runnable ready;
    private final Consumer<GrpcLogCall> ended;
    private ClientCallStreamObserver<PublishLogsMessage> call;
    private boolean over;

    GrpcLogCall(Runnable ready, Consumer<GrpcLogCall> ended) {
      this.ready = ready;
      this.ended = ended;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<PublishLogsMessage> started) {
      call = started;
      call.setOnReadyHandler(ready);
    }

    @Override
    public synchronized boolean ready() {
      return !over && call.isReady();
    }

    @Override
    public synchronized void send(PublishLogsMessage message) {
      if (!over) {
        call.onNext(message);
      }
    }

    @Override
    public synchronized void complete() {
      if (!over) {
        over = true;
        call.onCompleted();
      }
    }

    @Override
    public synchronized void cancel() {
      over = true;
      call.cancel("ended by the agent", null);
    }

    private synchronized void over() {
      over = true;
    }

    @Override
    public void onNext(PublishLogsResponse empty) {
      // The answer carries no data; SwarmKit's managers do not send it.
    }

    @Override
    public void onError(Throwable failure) {
      over();
      ended.accept(this);
    }

    @Override
    public void onCompleted() {
      over();
      ended.accept(this);
    }
  }
}
