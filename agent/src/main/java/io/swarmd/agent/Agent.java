package io.swarmd.agent;

import com.google.protobuf.Timestamp;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.agent.connection.TaskConnections;
import io.swarmd.agent.database.TaskDatabase;
import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.lease.TaskLease;
import io.swarmd.agent.logs.LogPublishing;
import io.swarmd.agent.logs.SavedLogs;
import io.swarmd.agent.network.NetworkListener;
import io.swarmd.agent.pressure.PressureMonitor;
import io.swarmd.agent.session.NodeNews;
import io.swarmd.agent.session.SessionLoop;
import io.swarmd.agent.usage.HostMeter;
import io.swarmd.agent.usage.MeasuredTask;
import io.swarmd.agent.usage.UsageReporter;
import io.swarmd.agent.worker.Assigned;
import io.swarmd.agent.worker.TaskWatcher;
import io.swarmd.agent.worker.Worker;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.TasksMessage;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.OpenConnection.ToCase;
import io.swarmd.csi.ControllerCalls;
import io.swarmd.csi.NodeStorage;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.release.ProgramVersion;
import io.swarmd.model.release.Release;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Runs the tasks of one node (dispatch sheet, section 3). It keeps a session with a manager, runs the assigned tasks and reports
 * their status. Tasks keep running while no manager can be reached. The session, the tasks and their output have an event loop
 * each, so that none blocks another.
 *
 * <p>All methods are thread-safe and do not block. An agent starts once and ends once: by {@link #stop}, {@link #leave},
 * {@link #detach} or {@link #close}, or after a fatal error, which it reports to the listener.
 */
public final class Agent implements AutoCloseable {

  private enum Phase { NEW, STARTED, ENDED }

  private final AgentSettings settings;
  private final Timestamp startedAt;
  private final NodeFeatures features;
  private final TaskExecutor executor;
  private final NodeStorage storage;
  private final AgentListener listener;
  private final DiskSpaceFailures space;
  private final EventLoop sessionLoop;
  private final EventLoop workerLoop;
  private final SessionLoop session;
  private final Worker worker;
  private final TaskLease lease;
  private final LogPublishing logs;
  private final TaskConnections connections;
  private final UsageReporter usage;
  private final Optional<PressureMonitor> pressure;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private Phase phase = Phase.NEW;
  /** Null until the agent begins to close. */
  private CompletableFuture<Void> closed;

  /** Creates an agent without cluster volumes. */
  public Agent(
      Environment environment,
      AgentSettings settings,
      DispatcherConnections connections,
      TaskExecutor executor,
      TaskDatabase database,
      AgentListener listener) {
    this(environment, settings, new NodeFeatures(connections), executor, NodeStorage.NONE, database, listener);
  }

  /**
   * @param features has the connections to the managers, and what answers their calls
   * @param executor runs the tasks; the agent does not close it
   * @param storage mounts cluster volumes; the agent does not close it
   * @param database the tasks of earlier runs; the agent closes it
   */
  public Agent(
      Environment environment,
      AgentSettings settings,
      NodeFeatures features,
      TaskExecutor executor,
      NodeStorage storage,
      TaskDatabase database,
      AgentListener listener) {
    this.settings = settings;
    this.startedAt = WireTime.timestamp(environment.now());
    this.features = features;
    this.storage = storage;
    this.executor = executor;
    this.listener = listener;
    this.space = new DiskSpaceFailures(environment);
    this.sessionLoop = environment.newLoop("agent-session");
    this.workerLoop = environment.newLoop("agent-worker");
    Optional<SavedLogs> saved = features.savedLogs().map(directory -> new SavedLogs(environment, directory));
    this.logs = new LogPublishing(environment, saved);
    this.connections = new TaskConnections(features.connections(), features::handler);
    this.session = new SessionLoop(
        sessionLoop, environment, settings.times(), features.connections(), this::describe, new SessionEvents());
    this.usage = new UsageReporter(environment, report -> callLeader((client, answer) -> client.reportUsage(report, answer)),
        checks -> callLeader((client, answer) -> client.reportProxyChecks(checks, answer)));
    Optional<HostMeter> host = features.hostMeter();
    host.ifPresent(usage::measureHost);
    this.pressure = host.map(_ -> new PressureMonitor(environment, usage, logs::discard, this::describeAgain));
    this.worker = new Worker(
        workerLoop,
        environment,
        settings.retryPause(),
        executor,
        database,
        statuses -> sessionLoop.execute(() -> {
          session.report(statuses);
          pressure.ifPresent(monitor -> monitor.reported(statuses));
          if (space.inspect(statuses.values())) {
            session.describeNow();
          }
        }),
        this::fatal);
    worker.watch(TaskWatcher.both(TaskWatcher.both(logs, this.connections),
        pressure.map(monitor -> TaskWatcher.both(usage, monitor)).orElse(usage)));
    this.lease = new TaskLease(workerLoop, environment, features.watchdog());
    worker.useLease(lease);
    saved.ifPresent(kept -> worker.saveLogs(kept::save));
    worker.useStorage(storage, volume ->
        CompletableFuture.supplyAsync(() -> session.report(volume), sessionLoop).thenCompose(heard -> heard));
    features.setAttachments(attachments());
    // A failure of the CSI plugin is an answer.
    features.handle(ToCase.DRIVER, (request, answer) ->
        answer.write(storage.call(request.getDriver()).exceptionally(ControllerCalls::failed).join().toByteArray()));
    storage.onChange(this::describeAgain);
    features.onDescribeAgain(this::describeAgain);
  }

  /** Starts without waiting for anything; see {@link #start(CompletableFuture)}. */
  public CompletableFuture<Void> start() {
    return start(CompletableFuture.completedFuture(null));
  }

  /**
   * Restores the tasks from the database, then connects to a manager. The result completes when the agent begins to connect. It
   * fails when the node cannot be described or the database cannot be read.
   *
   * @param ready the agent connects to a manager only after this completes; restored tasks do not wait for it, because other
   *     nodes rely on them
   * @throws IllegalStateException if the agent was started before
   */
  public synchronized CompletableFuture<Void> start(CompletableFuture<Void> ready) {
    require(Phase.NEW, "the agent was started before");
    phase = Phase.STARTED;
    return describe().thenCompose(description -> CompletableFuture
        .runAsync(this::recover, workerLoop)
        .thenCombineAsync(ready, (recovered, done) -> {
          session.start(description);
          return null;
        }, sessionLoop));
  }

  private void recover() {
    worker.keepTasksAlive(() -> CompletableFuture.supplyAsync(session::reportsSent, sessionLoop).thenCompose(sent -> sent),
        () -> features.networks().ifPresent(NetworkListener::restoreNetworks));
    worker.recover();
  }

  /** Completes when the node has registered with a manager for the first time. */
  public CompletableFuture<Void> ready() {
    return ready;
  }

  /** The managers' explanation, while another process has this node's session. */
  public Optional<String> rejectionAsClone() {
    return session.rejectionAsClone();
  }

  /** Reads the node's description again now, for example after its certificates changed. */
  public void describeAgain() {
    sessionLoop.execute(session::describeNow);
  }

  /** Attaches containers that this node starts itself to cluster networks. */
  public NetworkAttachments attachments() {
    return new NetworkAttachments(sessionLoop, session);
  }

  /** The tasks with their current status. */
  public CompletableFuture<List<Task>> tasks() {
    return CompletableFuture.supplyAsync(worker::tasks, workerLoop);
  }

  /** What the running tasks have used so far. Never completes once the agent has ended. */
  public CompletableFuture<List<MeasuredTask>> usage() {
    return usage.measureNow();
  }

  /**
   * Stops all tasks, each with its stop signal and grace period, reports their final status if a manager can be reached within
   * the given time, and ends the agent. The database keeps the tasks as failed; the managers replace them.
   *
   * @throws IllegalStateException if the agent is not running
   */
  public CompletableFuture<Void> stop(Duration reportLimit) {
    return end(worker::stopTasks, reportLimit);
  }

  /**
   * Removes all tasks without reporting to the managers, and ends the agent. Used when the node leaves its cluster.
   *
   * @throws IllegalStateException if the agent is not running
   */
  public CompletableFuture<Void> leave() {
    return end(worker::leave, Duration.ZERO);
  }

  private synchronized CompletableFuture<Void> end(Supplier<CompletableFuture<Void>> tasks, Duration reportLimit) {
    require(Phase.STARTED, "the agent does not run");
    phase = Phase.ENDED;
    return CompletableFuture.supplyAsync(tasks, workerLoop)
        .thenCompose(ended -> ended)
        .thenComposeAsync(nothing -> lastReports(reportLimit), sessionLoop)
        .exceptionallyCompose(failure -> detach().thenCompose(_ -> CompletableFuture.failedFuture(failure)))
        .thenCompose(_ -> detach());
  }

  private CompletableFuture<Void> lastReports(Duration limit) {
    CompletableFuture<Void> sent = session.reportsSent();
    sessionLoop.schedule(limit, () -> sent.complete(null));
    return sent;
  }

  /**
   * Ends the agent but leaves its tasks running. The next agent with the same database and executor adopts them. Completes when
   * the database is closed. It may also follow a {@link #stop} or {@link #leave} that takes too long.
   */
  public synchronized CompletableFuture<Void> detach() {
    phase = Phase.ENDED;
    if (closed == null) {
      closed = CompletableFuture.runAsync(session::close, sessionLoop)
          .thenRunAsync(worker::close, workerLoop)
          .whenComplete((nothing, failure) -> closeLoops());
    }
    return closed.copy();
  }

  /** Calls {@link #detach} without waiting for it. */
  @Override
  public void close() {
    detach();
  }

  /** Stops at once, like a killed process: writes, sends and closes nothing. For simulations. */
  public void crash() {
    closeLoops();
  }

  private void closeLoops() {
    sessionLoop.close();
    workerLoop.close();
    logs.close();
    connections.close();
    usage.close();
  }

  private <A> CompletableFuture<A> callLeader(BiConsumer<DispatcherClient, StreamObserver<A>> method) {
    return CompletableFuture.supplyAsync(() -> session.call(method), sessionLoop).thenCompose(answer -> answer);
  }

  private void require(Phase needed, String text) {
    if (phase != needed) {
      throw new IllegalStateException(text);
    }
  }

  private CompletableFuture<NodeDescription> describe() {
    return executor.describe().thenCombine(storage.offer(), (described, offer) -> {
      NodeDescription.Builder full = described.toBuilder().setTlsInfo(settings.tlsInfo().get())
          .setCanManage(true).setKnowsTeams(true).setRelease(Release.CURRENT.number()).setVersion(ProgramVersion.TEXT)
          .addAllCsiInfo(offer.volumes()).addAllCsiControllers(offer.controllers()).setStartedAt(startedAt);
      settings.hostname().ifPresent(full::setHostname);
      full.getResourcesBuilder().clearGeneric()
          .addAllGeneric(GenericResources.overridden(described.getResources().getGenericList(), settings.genericResources()));
      features.addTo(full);
      space.addTo(full);
      pressure.ifPresent(monitor -> monitor.addTo(full));
      return full.build();
    });
  }

  private void fatal(RuntimeException failure) {
    sessionLoop.execute(() -> {
      listener.ended(failure);
      ready.completeExceptionally(failure);
      close();
    });
  }

  /** Passes the events of the session on to the worker, the log publisher, the executor and the listener. */
  private final class SessionEvents implements SessionLoop.Owner {

    @Override
    public void registered() {
      workerLoop.execute(worker::sessionOpened);
      listener.registered();
      ready.complete(null);
    }

    @Override
    public void news(NodeNews news) {
      if (!news.managers().isEmpty()) {
        listener.managers(news.managers());
      }
      news.node().ifPresent(executor::configure);
      if (news.node().isPresent() || news.rootCa().isPresent()) {
        listener.changed(news.node(), news.rootCa());
      }
    }

    @Override
    public void leaderAnswered(long sentNanos, Duration heartbeatPeriod) {
      workerLoop.execute(() -> lease.renew(sentNanos, heartbeatPeriod));
    }

    @Override
    public void accessPolicy(boolean exists) {
      listener.accessPolicy(exists);
    }

    @Override
    public void assignments(AssignmentsMessage message) {
      workerLoop.execute(() -> worker.apply(Assigned.of(message)));
    }

    @Override
    public void tasks(TasksMessage message) {
      workerLoop.execute(() -> worker.apply(Assigned.of(message)));
    }

    @Override
    public void subscription(DispatcherClient client, SubscriptionMessage message) {
      logs.heard(client, message);
    }

    @Override
    public void networks(NetworksMessage message) {
      features.networks().ifPresent(networks -> networks.setNetworks(message));
    }

    @Override
    public void networksUntold() {
      features.networks().ifPresent(NetworkListener::networksUnsupported);
    }

    @Override
    public void connection(ConnectionRequest wanted) {
      connections.open(wanted);
    }

    @Override
    public void subscriptionsOver() {
      logs.sessionEnded();
      workerLoop.execute(worker::sessionClosed);
    }

    @Override
    public Optional<RuntimeException> sessionFailed(Status failure, boolean everRegistered) {
      listener.sessionLost(failure);
      if (listener.isRemoved() || rejectionAsClone().isPresent()) {
        workerLoop.execute(worker::nodeRemoved);
      }
      if (settings.joining() && !everRegistered && isHandshakeFailure(failure)) {
        return Optional.of(failure.asRuntimeException());
      }
      return listener.sessionClosed(failure);
    }

    @Override
    public void fatal(RuntimeException failure) {
      Agent.this.fatal(failure);
    }

    private static boolean isHandshakeFailure(Status failure) {
      return FailureCause.chain(failure.getCause())
          .anyMatch(SSLException.class::isInstance);
    }
  }

  /**
   * Remembers that a task failed to start for lack of disk space. The free space measured afterwards says little, because a
   * partly pulled image is deleted again. So the node reports itself as full for a while, and the scheduler picks other nodes.
   */
  static final class DiskSpaceFailures {

    private static final Duration PAUSE = Duration.ofMinutes(5);
    private static final String NO_SPACE = "no space left on device";

    private final Environment environment;
    private volatile long until;
    private volatile boolean ever;

    DiskSpaceFailures(Environment environment) {
      this.environment = environment;
    }

    /** Looks for disk space errors in reported statuses. Returns true when the node's description has changed. */
    boolean inspect(Collection<TaskStatus> statuses) {
      if (statuses.stream().noneMatch(DiskSpaceFailures::isSpaceFailure)) {
        return false;
      }
      boolean known = isFull();
      until = environment.monotonicNanos() + PAUSE.toNanos();
      ever = true;
      return !known;
    }

    /** A task that did run does not count, because its own files may be on another disk. */
    private static boolean isSpaceFailure(TaskStatus status) {
      return (status.getState() == TaskState.REJECTED || status.getState() == TaskState.FAILED)
          && !TaskReason.of(status).isExit()
          && status.getErr().toLowerCase(Locale.ROOT).contains(NO_SPACE);
    }

    private boolean isFull() {
      return ever && environment.monotonicNanos() - until < 0;
    }

    /** Adds the reason to a description that has none. */
    void addTo(NodeDescription.Builder node) {
      if (isFull() && DiskLabels.full(node.build()).isEmpty()) {
        node.getEngineBuilder().putLabels(DiskLabels.FULL, "a task could not start: " + NO_SPACE);
      }
    }
  }
}
