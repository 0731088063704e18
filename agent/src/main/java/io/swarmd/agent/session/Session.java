package io.swarmd.agent.session;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.HeartbeatResponse;
import io.swarmd.api.ListenSubscriptionsRequest;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.UpdateTaskStatusRequest;
import io.swarmd.api.UpdateTaskStatusRequest.TaskStatusUpdate;
import io.swarmd.api.UpdateTaskStatusResponse;
import io.swarmd.api.UpdateVolumeStatusRequest;
import io.swarmd.api.UpdateVolumeStatusRequest.VolumeStatusUpdate;
import io.swarmd.api.UpdateVolumeStatusResponse;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One session with one manager, from its start to its first failure (dispatch sheet, 3.2). One connection carries session
 * messages, heartbeats, assignments, log subscriptions and status reports. The first failure of any of them ends the session;
 * failures of the network and connection streams do not. Runs on the session's loop; calls no listener after its end.
 */
final class Session {

  /** Receives the events of a session. */
  interface Listener {

    /** Receives a message. The first one of a session means that the node is registered. */
    void message(Session session, SessionMessage message);

    void failed(Session session, Status failure);

    /** The manager opens or ends a log subscription. */
    void subscription(DispatcherClient client, SubscriptionMessage message);

    /** The session is opened, or sends a heartbeat. The result receives the heartbeat period of the answer, or zero. */
    Consumer<Duration> callingLeader();

    Instant now();

    /** The session has ended, for whatever reason. */
    void over();
  }

  private final EventLoop loop;
  private final SessionTimes times;
  private final DispatcherClient client;
  private final Listener listener;
  private final AssignmentStream assignments;
  private final NetworkStream networks;
  private final ReopeningStream<ConnectionRequest> connections;
  private String id;
  private long probe;
  private boolean registered;
  private boolean ended;
  private Consumer<Duration> onAnswer = _ -> {};
  private Timer answerTimer = () -> {};
  private Timer heartbeatTimer = () -> {};

  Session(
      EventLoop loop,
      SessionTimes times,
      DispatcherClient client,
      AssignmentStream.Receiver assigned,
      NetworkStream networks,
      ReopeningStream<ConnectionRequest> connections,
      Listener listener) {
    this.loop = loop;
    this.times = times;
    this.client = client;
    this.listener = listener;
    this.assignments = new AssignmentStream(loop, times, client, assigned, this::fail);
    this.networks = networks;
    this.connections = connections;
  }

  /** @param limit for the first message */
  void open(SessionRequest request, Duration limit) {
    id = request.getSessionId();
    answerTimer = failAfter(limit, "session initiation timed out");
    onAnswer = listener.callingLeader();
    client.session(request, new AnswerObserver<>(loop, this::received, this::streamEnded));
  }

  private void received(SessionMessage message) {
    if (ended) {
      return;
    }
    id = message.getSessionId();
    if (message.getProbe() > probe) {
      probe = message.getProbe();
      client.heartbeat(HeartbeatRequest.newBuilder().setSessionId(id).setProbe(probe).build(),
          new AnswerObserver<HeartbeatResponse>(loop, _ -> {}, this::callEnded));
    }
    boolean first = !registered;
    registered = true;
    listener.message(this, message);
    if (first && !ended) {
      answerTimer.cancel();
      onAnswer.accept(Duration.ZERO);
      sendHeartbeat();
      assignments.open(id);
      networks.open(client);
      connections.open(client);
      client.listenSubscriptions(ListenSubscriptionsRequest.getDefaultInstance(),
          new AnswerObserver<>(loop, this::receivedSubscription, this::subscriptionsEnded));
    }
  }

  private void receivedSubscription(SubscriptionMessage message) {
    if (!ended) {
      listener.subscription(client, message);
    }
  }

  /** A manager that does not support logs is otherwise used as usual. */
  private void subscriptionsEnded(Status status) {
    if (status.getCode() != Status.Code.UNIMPLEMENTED) {
      fail(status.isOk() ? Status.UNAVAILABLE.withDescription("the manager ended the log subscriptions") : status);
    }
  }

  private void sendHeartbeat() {
    answerTimer = failAfter(times.answer(), "heartbeat timed out");
    onAnswer = listener.callingLeader();
    client.heartbeat(
        HeartbeatRequest.newBuilder().setSessionId(id).setTime(WireTime.timestamp(listener.now())).build(),
        new AnswerObserver<HeartbeatResponse>(loop, this::heartbeatAnswered, this::callEnded));
  }

  private void heartbeatAnswered(HeartbeatResponse response) {
    if (!ended) {
      answerTimer.cancel();
      Duration period = WireTime.duration(response.getPeriod());
      onAnswer.accept(period);
      heartbeatTimer = loop.schedule(period, this::sendHeartbeat);
    }
  }

  /**
   * Sends statuses. They also count as delivered if the manager does not know the node or task. Any other failure ends the
   * session.
   */
  void report(List<TaskStatusUpdate> updates, Runnable settled) {
    Timer limit = failAfter(times.report(), "status report timed out");
    UpdateTaskStatusRequest request =
        UpdateTaskStatusRequest.newBuilder().setSessionId(id).addAllUpdates(updates).build();
    client.updateTaskStatus(request, new AnswerObserver<UpdateTaskStatusResponse>(loop, answer -> {}, status -> {
      limit.cancel();
      if (ended) {
        return;
      }
      if (status.isOk() || status.getCode() == Status.Code.NOT_FOUND) {
        settled.run();
      } else {
        fail(status);
      }
    }));
  }

  /** Reports what became of a volume. A failure ends the session: the next one begins with all volumes that are to be. */
  void report(VolumeStatusUpdate volume, CompletableFuture<Void> heard) {
    UpdateVolumeStatusRequest request = UpdateVolumeStatusRequest.newBuilder().setSessionId(id)
        .addUpdates(volume).build();
    Timer limit = loop.schedule(times.report(),
        () -> unheard(Status.DEADLINE_EXCEEDED.withDescription("volume report timed out"), heard));
    client.updateVolumeStatus(request, new AnswerObserver<UpdateVolumeStatusResponse>(loop, answer -> {}, status -> {
      limit.cancel();
      if (status.isOk()) {
        heard.complete(null);
      } else {
        unheard(status, heard);
      }
    }));
  }

  private void unheard(Status failure, CompletableFuture<Void> heard) {
    heard.completeExceptionally(failure.asRuntimeException());
    fail(failure);
  }

  /** Makes another call over this connection. A failure does not end the session; the end of the session fails the call. */
  <A> void call(BiConsumer<DispatcherClient, StreamObserver<A>> method, CompletableFuture<A> answer) {
    method.accept(client, new AnswerObserver<>(loop, answer::complete,
        status -> answer.completeExceptionally(callFailure(status).asRuntimeException())));
  }

  /**
   * Reports as UNAVAILABLE what callers may retry: the end of the session cancels its calls, and managers respond with UNKNOWN
   * during an election.
   */
  private Status callFailure(Status status) {
    if (status.getCode() == Status.Code.UNKNOWN) {
      return Status.UNAVAILABLE.withDescription(status.getDescription());
    }
    if (ended && status.getCode() == Status.Code.CANCELLED) {
      return Status.UNAVAILABLE.withDescription("this node's session with a manager has ended, try again");
    }
    return status;
  }

  private Timer failAfter(Duration limit, String text) {
    return loop.schedule(limit, () -> fail(Status.DEADLINE_EXCEEDED.withDescription(text)));
  }

  private void streamEnded(Status status) {
    fail(status.isOk() ? Status.UNAVAILABLE.withDescription("the manager ended the session") : status);
  }

  private void callEnded(Status status) {
    if (!status.isOk()) {
      fail(status);
    }
  }

  private void fail(Status failure) {
    if (!ended) {
      close(false);
      listener.failed(this, failure);
    }
  }

  /** Ends the session without calling the listener. */
  void close(boolean succeeded) {
    if (!ended) {
      ended = true;
      answerTimer.cancel();
      heartbeatTimer.cancel();
      assignments.close();
      networks.close();
      connections.close();
      listener.over();
      client.close(succeeded);
    }
  }

  boolean isRegistered() {
    return registered && !ended;
  }
}
