package io.swarmd.agent.dispatch;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.AssignmentsRequest;
import io.swarmd.api.AttachNetworkRequest;
import io.swarmd.api.AttachNetworkResponse;
import io.swarmd.api.DetachNetworkRequest;
import io.swarmd.api.DetachNetworkResponse;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.HeartbeatResponse;
import io.swarmd.api.ListenSubscriptionsRequest;
import io.swarmd.api.PublishLogsMessage;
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
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.api.v1.ReportUsageResponse;
import io.swarmd.api.v1.WatchNetworksRequest;

/**
 * A client for the dispatcher of one manager, and for the other services that nodes use over the same connection. Calls do not
 * block. Observers receive the answers in order, on the executor that the connection was opened with. A call that fails ends with
 * {@code onError} and a gRPC status.
 */
public interface DispatcherClient {

  /** An open call. */
  interface Call {

    /** Cancels the call. Its observer may still be called. */
    void cancel();
  }

  /** A stream of log lines to the manager. Only {@link #cancel} is thread-safe. */
  interface LogCall extends Call {

    /** Whether the transport can take a message without buffering it. */
    boolean ready();

    /** Sends a message; does nothing after the call has ended. */
    void send(PublishLogsMessage message);

    /** Ends the stream after all lines were sent. */
    void complete();
  }

  Call session(SessionRequest request, StreamObserver<SessionMessage> answers);

  Call assignments(AssignmentsRequest request, StreamObserver<AssignmentsMessage> answers);

  /** The older form of {@link #assignments}, for managers that do not have it. */
  Call tasks(TasksRequest request, StreamObserver<TasksMessage> answers);

  Call heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> answer);

  Call updateTaskStatus(UpdateTaskStatusRequest request, StreamObserver<UpdateTaskStatusResponse> answer);

  default Call updateVolumeStatus(UpdateVolumeStatusRequest request, StreamObserver<UpdateVolumeStatusResponse> answer) {
    answer.onError(Status.UNIMPLEMENTED.asRuntimeException());
    return () -> {};
  }

  Call attachNetwork(AttachNetworkRequest request, StreamObserver<AttachNetworkResponse> answer);

  Call detachNetwork(DetachNetworkRequest request, StreamObserver<DetachNetworkResponse> answer);

  Call listenSubscriptions(ListenSubscriptionsRequest request, StreamObserver<SubscriptionMessage> subscriptions);

  /** Opens the stream of network updates. SwarmKit's managers and early releases do not have this call. */
  default Call watchNetworks(WatchNetworksRequest request, StreamObserver<NetworksMessage> messages) {
    messages.onError(Status.UNIMPLEMENTED.asRuntimeException());
    return () -> {};
  }

  /** Opens the stream of requests for connections to tasks. SwarmKit's managers and early releases do not have this call. */
  default Call listenForConnections(StreamObserver<ConnectionRequest> requests) {
    requests.onError(Status.UNIMPLEMENTED.asRuntimeException());
    return () -> {};
  }

  /** Sends the checks of a proxy. Docker's managers do not have this call. */
  default Call reportProxyChecks(ReportProxyChecksRequest request, StreamObserver<ReportProxyChecksResponse> answer) {
    answer.onError(Status.UNIMPLEMENTED.asRuntimeException());
    return () -> {};
  }

  /** Sends what the node's tasks use. SwarmKit's managers and early releases do not have this call. */
  default Call reportUsage(ReportUsageRequest request, StreamObserver<ReportUsageResponse> answer) {
    answer.onError(Status.UNIMPLEMENTED.asRuntimeException());
    return () -> {};
  }

  /** The channel to the manager, for other calls. {@link #close} need not cancel them. */
  default Channel channel() {
    throw Status.UNIMPLEMENTED.asRuntimeException();
  }

  /**
   * Opens a stream of log lines. SwarmKit's managers end it without an answer, ours with an empty one; neither is reported.
   *
   * @param ready called when the transport can take messages again
   * @param ended called when the manager ended the stream or the connection broke
   */
  LogCall publishLogs(Runnable ready, Runnable ended);

  /**
   * Ends all calls and releases the connection.
   *
   * @param succeeded false if the manager failed; it is then less likely to be chosen for the next session
   */
  void close(boolean succeeded);
}
