package io.swarmd.agent.session;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateTaskStatusRequest.TaskStatusUpdate;
import io.swarmd.api.UpdateVolumeStatusRequest.VolumeStatusUpdate;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.identity.transport.ConnectionFailure;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.loop.Timer;
import io.swarmd.model.node.ExecutorFailure;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node in a session with a manager (dispatch sheet, 3.2). After a failure, it opens a new session with a random delay
 * and sends the status reports that have accumulated. When the node's description changes, it opens a new session at once. It has
 * its own event loop, separate from the tasks', so that heartbeats are never delayed.
 */
public final class SessionLoop implements Session.Listener {

  private static final Logger log = LoggerFactory.getLogger(SessionLoop.class);

  private static final Status NO_SESSION =
      Status.UNAVAILABLE.withDescription("this node has no session with a manager, try again");

  /** Receives the events of the sessions. Called on the session's loop. */
  public interface Owner extends AssignmentStream.Receiver {

    /**
     * The node has registered in a new session: the status of every task must be reported again. Reports left over from the last
     * session wait for this call, so that they are not sent twice.
     */
    void registered();

    /** Receives what is new in a session message. */
    void news(NodeNews news);

    /** The leader has answered a heartbeat, or with a period of zero the start of a session, that was sent at this time. */
    default void leaderAnswered(long sentNanos, Duration heartbeatPeriod) {}

    /** Receives with each session message whether the cluster has an access policy. */
    default void accessPolicy(boolean exists) {}

    /** The manager opens or ends a log subscription, whose lines are sent over the same connection. */
    void subscription(DispatcherClient client, SubscriptionMessage message);

    /** Receives network updates: the complete state first, then changes. */
    default void networks(NetworksMessage message) {}

    /** The manager does not send network updates, and none ever did. This may change the node's description. */
    default void networksUntold() {}

    /** A manager asks for a connection to a task. */
    default void connection(ConnectionRequest wanted) {}

    /** The session has ended, and with it all log subscriptions. */
    void subscriptionsOver();

    /** A session has ended or could not be opened. Returning a failure ends the agent. */
    Optional<RuntimeException> sessionFailed(Status failure, boolean everRegistered);

    /** Called after {@link #sessionFailed} returned a failure. */
    void fatal(RuntimeException failure);
  }

  private final EventLoop loop;
  private final Environment environment;
  private final SessionTimes times;
  private final DispatcherConnections connections;
  private final Supplier<CompletableFuture<NodeDescription>> describe;
  private final Owner owner;
  private final NetworkStream networks;
  private final ReopeningStream<ConnectionRequest> connectionRequests;
  private final StatusReports reports = new StatusReports();
  private final List<CompletableFuture<Void>> waitingForReports = new ArrayList<>();
  private final DescriptionHealth describing = new DescriptionHealth();
  private final String instanceId;
  private volatile Optional<String> rejectionAsClone = Optional.empty();
  private Optional<Session> session = Optional.empty();
  private NodeDescription description = NodeDescription.getDefaultInstance();
  private String lastSessionId = "";
  private Backoff backoff = Backoff.NONE;
  private NodeNews.Known known = NodeNews.Known.NOTHING;
  /** What the last session was opened with. */
  private NodeDescription reported = NodeDescription.getDefaultInstance();
  private long looks;
  /** The number of the look whose outcome is known. An earlier one that takes longer says what is no longer so. */
  private long latestLook;
  private Timer describeTimer = () -> {};
  /** How many sessions since the last good one had no first message in time. */
  private int timeouts;
  private boolean announced;
  private boolean everRegistered;
  private boolean closed;

  /**
   * @param describe returns the node's description. A failure is ignored; after several in a row, the node is assumed unable to
   *     run tasks. It then closes its session, so that the managers mark it as down, until a description succeeds.
   */
  public SessionLoop(
      EventLoop loop,
      Environment environment,
      SessionTimes times,
      DispatcherConnections connections,
      Supplier<CompletableFuture<NodeDescription>> describe,
      Owner owner) {
    this.loop = loop;
    this.environment = environment;
    this.instanceId = environment.now() + "/" + environment.monotonicNanos();
    this.times = times;
    this.connections = connections;
    this.describe = describe;
    this.owner = owner;
    this.networks = new NetworkStream(loop, owner::networks, () -> {
      owner.networksUntold();
      describeNow();
    });
    this.connectionRequests = new ReopeningStream<>(
        loop, DispatcherClient::listenForConnections, owner::connection, () -> {});
  }

  /** Opens the first session. Call this, like all other methods, on the loop. */
  public void start(NodeDescription first) {
    description = first;
    describeLater();
    openAfterBackoff();
  }

  private void openAfterBackoff() {
    loop.schedule(backoff.draw(environment.random()), this::open);
  }

  private void open() {
    if (!closed && session.isEmpty() && !describing.isOutOfWork()) {
      connect();
    }
  }

  private void connect() {
    announced = false;
    DispatcherClient client;
    try {
      client = connections.connect(loop);
    } catch (RuntimeException unknown) {
      sessionLost(Status.UNAVAILABLE.withDescription(unknown.getMessage()).withCause(unknown));
      return;
    }
    Session opened = new Session(loop, times, client, owner, networks, connectionRequests, this);
    session = Optional.of(opened);
    reported = description;
    opened.open(SessionRequest.newBuilder().setDescription(description).setSessionId(lastSessionId).setInstanceId(instanceId)
        .setRejectedAsClone(rejectionAsClone.isPresent()).build(), times.firstAnswer(timeouts));
  }

  @Override
  public void message(Session from, SessionMessage message) {
    lastSessionId = message.getSessionId();
    rejectionAsClone = Optional.empty();
    if (describing.isOutOfWork()) {
      // This session only delivered the reason.
      closeSession();
      return;
    }
    NodeNews news = known.news(message);
    known = known.with(news);
    owner.news(news);
    owner.accessPolicy(message.getHasAccessPolicy());
    if (!announced) {
      announced = true;
      everRegistered = true;
      backoff = Backoff.NONE;
      timeouts = 0;
      log.info("registered with a manager");
      owner.registered();
      loop.execute(this::reportIfChanged);
    }
  }

  @Override
  public void failed(Session from, Status failure) {
    sessionLost(failure);
  }

  @Override
  public void subscription(DispatcherClient client, SubscriptionMessage message) {
    owner.subscription(client, message);
  }

  @Override
  public Consumer<Duration> callingLeader() {
    long sent = environment.monotonicNanos();
    return period -> owner.leaderAnswered(sent, period);
  }

  @Override
  public void over() {
    owner.subscriptionsOver();
  }

  @Override
  public Instant now() {
    return environment.now();
  }

  /** The managers' explanation, while another process has this node's session. Thread-safe. */
  public Optional<String> rejectionAsClone() {
    return rejectionAsClone;
  }

  private void sessionLost(Status failure) {
    session = Optional.empty();
    timeouts += !announced && failure.getCode() == Status.Code.DEADLINE_EXCEEDED ? 1 : 0;
    if (failure.getCode() == Status.Code.PERMISSION_DENIED && reports.isUnderWay()) {
      // A restored swarm may have given one of the tasks to another node. The next session reports those that are still here.
      reports.discard();
    } else {
      reports.undelivered();
    }
    if (ReasonCode.NODE_CLONED.name().equals(ReasonTrailer.read(failure.getCause()))) {
      if (rejectionAsClone.isEmpty()) {
        log.error("the managers reject this node: {}", failure.getDescription());
      }
      rejectionAsClone = Optional.of(String.valueOf(failure.getDescription()));
    } else {
      log.info("no session with a manager: {}", ConnectionFailure.reason(failure));
    }
    Optional<RuntimeException> end = owner.sessionFailed(failure, everRegistered);
    if (end.isPresent()) {
      close();
      owner.fatal(end.get());
      return;
    }
    backoff = backoff.afterFailure();
    openAfterBackoff();
  }

  /** Adds statuses to report. They are kept until a manager has received them. */
  public void report(Map<String, TaskStatus> statuses) {
    statuses.forEach(reports::add);
    sendReports();
  }

  private void sendReports() {
    if (reports.isEmpty()) {
      waitingForReports.forEach(waiting -> waiting.complete(null));
      waitingForReports.clear();
    } else if (!reports.isUnderWay()) {
      session.filter(Session::isRegistered).ifPresent(open -> open.report(reports.take(), () -> {
        reports.delivered();
        sendReports();
      }));
    }
  }

  /** Completes when no reports are waiting; never while no manager can be reached. */
  public CompletableFuture<Void> reportsSent() {
    CompletableFuture<Void> waiting = new CompletableFuture<>();
    waitingForReports.add(waiting);
    sendReports();
    return waiting;
  }

  /** Reports what became of a volume. Fails without a session. */
  public CompletableFuture<Void> report(VolumeStatusUpdate volume) {
    CompletableFuture<Void> heard = new CompletableFuture<>();
    session.filter(Session::isRegistered).ifPresentOrElse(open -> open.report(volume, heard),
        () -> heard.completeExceptionally(NO_SESSION.asRuntimeException()));
    return heard;
  }

  /**
   * Makes a call over the session's connection. It fails with the manager's gRPC status, or with UNAVAILABLE if there is no
   * session or the session ends.
   */
  public <A> CompletableFuture<A> call(BiConsumer<DispatcherClient, StreamObserver<A>> method) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    session.filter(Session::isRegistered).ifPresentOrElse(open -> open.call(method, answer),
        () -> answer.completeExceptionally(NO_SESSION.asRuntimeException()));
    return answer;
  }

  private void describeLater() {
    describeTimer.cancel();
    describeTimer = loop.schedule(describing.pause(times.description()), this::describeNow);
  }

  /** Reads the node's description now, and reports it if it has changed. */
  public void describeNow() {
    if (closed) {
      return;
    }
    describeLater();
    long look = ++looks;
    describe.get().whenComplete((described, failure) -> loop.execute(() -> {
      if (closed || look < latestLook) {
        return;
      }
      latestLook = look;
      if (failure == null) {
        described(described);
      } else {
        descriptionFailed(failure);
      }
      describeLater();
    }));
  }

  private void descriptionFailed(Throwable failure) {
    if (describing.failed()) {
      log.warn("this node cannot run tasks and closes its session until it can: {}", FailureCause.of(failure).getMessage());
      boolean wasRegistered = session.filter(Session::isRegistered).isPresent();
      closeSession();
      // Without a session the node may be down already, and a new one would mark it as ready.
      if (wasRegistered) {
        description = ExecutorFailure.addTo(description, FailureCause.of(failure));
        connect();
      }
    }
  }

  private void closeSession() {
    session.ifPresent(open -> open.close(true));
    session = Optional.empty();
    reports.undelivered();
  }

  private void described(NodeDescription described) {
    if (describing.answered()) {
      log.info("this node can run tasks again");
      description = described;
      open();
      return;
    }
    description = described;
    reportIfChanged();
  }

  /** A manager learns of a change by a new session. One that is being opened is left to finish first. */
  private void reportIfChanged() {
    if (!closed && !description.equals(reported) && session.filter(Session::isRegistered).isPresent()) {
      closeSession();
      open();
    }
  }

  /** Ends the session. Reports that were not sent are dropped here; the task database still has them. */
  public void close() {
    closed = true;
    describeTimer.cancel();
    session.ifPresent(open -> open.close(true));
    session = Optional.empty();
  }

  /**
   * The statuses that have not been delivered to a manager (dispatch sheet, 3.7): at most one for each task, the latest.
   * Statuses that could not be delivered are sent again, unless there is a newer one. Runs on the session's loop.
   */
  static final class StatusReports {

    /** Maximum number of statuses in one call. */
    static final int BATCH_MAX = 1024;

    private final LinkedHashMap<String, TaskStatus> pending = new LinkedHashMap<>();
    private Map<String, TaskStatus> underWay = Map.of();

    /** Adds a status. Ignored if its state is lower than that of a waiting one. */
    void add(String taskId, TaskStatus status) {
      TaskStatus waiting = pending.get(taskId);
      if (waiting == null || waiting.getState().getNumber() <= status.getState().getNumber()) {
        pending.put(taskId, status);
      }
    }

    boolean isUnderWay() {
      return !underWay.isEmpty();
    }

    /** Whether no statuses are waiting or being sent. */
    boolean isEmpty() {
      return pending.isEmpty() && underWay.isEmpty();
    }

    /** Takes the oldest waiting statuses for one call; empty if there are none. */
    List<TaskStatusUpdate> take() {
      Map<String, TaskStatus> taken = new LinkedHashMap<>();
      List<TaskStatusUpdate> updates = new ArrayList<>();
      Iterator<Map.Entry<String, TaskStatus>> oldest = pending.entrySet().iterator();
      while (oldest.hasNext() && updates.size() < BATCH_MAX) {
        Map.Entry<String, TaskStatus> next = oldest.next();
        taken.put(next.getKey(), next.getValue());
        updates.add(TaskStatusUpdate.newBuilder().setTaskId(next.getKey()).setStatus(next.getValue()).build());
        oldest.remove();
      }
      underWay = taken;
      return updates;
    }

    void delivered() {
      underWay = Map.of();
    }

    void discard() {
      pending.clear();
      underWay = Map.of();
    }

    void undelivered() {
      underWay.forEach(pending::putIfAbsent);
      underWay = Map.of();
    }
  }

  /**
   * Decides whether a node can run tasks, by how often describing it fails (dispatch sheet, 3.2.4, "frozen node counted as
   * Ready"). A single failure does not count. After a failure, the description is requested at shorter intervals; several
   * failures in a row mean that the node cannot run tasks.
   */
  private static final class DescriptionHealth {

    private static final int LIMIT = 3;
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    private int failures;

    boolean isOutOfWork() {
      return failures >= LIMIT;
    }

    /** Counts a failure. Returns true if it is the one that reaches the limit. */
    boolean failed() {
      failures++;
      return failures == LIMIT;
    }

    /** Resets the failures. Returns true if the node was unable to run tasks until now. */
    boolean answered() {
      boolean back = isOutOfWork();
      failures = 0;
      return back;
    }

    /** The delay before the next description. */
    Duration pause(Duration usual) {
      return failures == 0 ? usual : AFTER_FAILURE;
    }
  }
}
