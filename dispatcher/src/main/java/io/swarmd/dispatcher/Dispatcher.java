package io.swarmd.dispatcher;

import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.TasksMessage;
import io.swarmd.api.UpdateTaskStatusRequest;
import io.swarmd.api.UpdateTaskStatusRequest.TaskStatusUpdate;
import io.swarmd.api.UpdateVolumeStatusRequest;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.dispatcher.assignment.AssignmentStream;
import io.swarmd.dispatcher.assignment.TaskListStream;
import io.swarmd.dispatcher.assignment.TaskStream;
import io.swarmd.dispatcher.secret.DriverSecrets;
import io.swarmd.dispatcher.secret.SecretProvider;
import io.swarmd.dispatcher.stream.OpenStream;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.dispatcher.stream.StreamHandle;
import io.swarmd.dispatcher.write.NodeStatusChange;
import io.swarmd.dispatcher.write.Orphaning;
import io.swarmd.dispatcher.write.TaskReports;
import io.swarmd.dispatcher.write.VolumeReports;
import io.swarmd.dispatcher.write.WriteQueue;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.status.SessionStatuses;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dispatcher of one leadership term, without a transport (dispatch sheet, sections 1 and 2). Nodes may call it from any
 * thread; its state belongs to one event loop. Heartbeats and the checks of other calls do not wait for that loop. Calls before
 * {@link #start} or after {@link #close} are refused with {@code STOPPED}.
 */
public final class Dispatcher implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Dispatcher.class);

  private final Environment environment;
  private final Store store;
  private final ManagerGroup group;
  private final DispatcherSettings settings;
  private final EventLoop loop;
  private final DispatcherContext context;
  private final NodeRegistry registry = new NodeRegistry();
  private final WriteQueue<NodeStatusChange> nodeWrites;
  private final WriteQueue<TaskStatus> reportWrites;
  private final WriteQueue<Orphaning.Lost> orphanWrites;
  private final WriteQueue<VolumeReports.Unpublished> volumeWrites;
  private final SessionUpdates sessionUpdates;
  private final Presence presence;
  private final String ownNodeId;
  private final CloneGuard clones;
  private final Registration registration;
  private final AtomicReference<Runnable> onMembersChange = new AtomicReference<>(() -> {});
  private final ClusterWatch watch;
  private final DriverSecrets driverSecrets;
  private final Assignments assignments;
  private Optional<Subscription> subscription = Optional.empty();
  private volatile boolean running;

  /**
   * Creates a dispatcher with the standard settings.
   *
   * @param term the leadership term; the dispatcher writes only during this term
   * @param nodeId this manager's own node
   */
  public Dispatcher(
      Environment environment, Store store, ManagerGroup group, long term, String nodeId, Metrics metrics) {
    this(environment, store, group, term, nodeId, metrics, DispatcherSettings.standard(), SecretProvider.NONE);
  }

  /** @param secrets returns the values of secrets that use a driver */
  public Dispatcher(Environment environment, Store store, ManagerGroup group, long term, String nodeId,
      Metrics metrics, DispatcherSettings settings, SecretProvider secrets) {
    this.environment = environment;
    this.store = store;
    this.group = group;
    this.settings = settings;
    this.loop = environment.newLoop("dispatcher-" + term);
    this.context = new DispatcherContext(environment, loop, store, settings);
    this.nodeWrites = new WriteQueue<>(store, term, loop, NodeStatusChange::then, NodeStatusChange.RULE);
    this.reportWrites = new WriteQueue<>(
        store, term, loop, TaskReports::merge, new TaskReports(environment, metrics, nodeId));
    this.orphanWrites = new WriteQueue<>(store, term, loop, (earlier, later) -> later, new Orphaning());
    this.volumeWrites = new WriteQueue<>(store, term, loop, (earlier, later) -> later, new VolumeReports());
    this.sessionUpdates = new SessionUpdates(context, registry);
    DownNodes downNodes = new DownNodes(context, orphanWrites);
    this.presence = new Presence(context, registry, sessionUpdates, downNodes, nodeWrites,
        new MassLoss(context, registry, nodeId, term), new ExpiredTasks(context, term));
    this.ownNodeId = nodeId;
    this.clones = new CloneGuard(context, registry, sessionUpdates);
    this.registration = new Registration(context, registry, presence, sessionUpdates, nodeWrites, clones);
    this.driverSecrets = new DriverSecrets(secrets, loop, this::reportMissingSecret);
    this.assignments = new Assignments(context, registry, driverSecrets);
    this.watch = new ClusterWatch(context, registry, presence, sessionUpdates, downNodes, assignments);
  }

  /** Starts the dispatcher. All nodes that are not down become unknown until they return. Must be called once. */
  public void start() {
    running = true;
    loop.execute(this::begin);
  }

  /** Opens or resumes a session; {@code address} is the IP address from which the node called. */
  public OpenStream openSession(
      String nodeId, Optional<String> address, SessionRequest request, Outlet<SessionMessage> outlet) {
    return open(outlet, handle ->
        registration.open(new Registration.Call(nodeId, address, request, outlet, handle)));
  }

  /** Opens the stream with the node's assignments. */
  public OpenStream openAssignments(String nodeId, String sessionId, Outlet<AssignmentsMessage> outlet) {
    return openTasks(nodeId, sessionId, outlet,
        () -> new AssignmentStream(outlet, environment, loop, settings.assignments(), driverSecrets));
  }

  /** Opens the stream with the node's tasks, for old agents. */
  public OpenStream openTasks(String nodeId, String sessionId, Outlet<TasksMessage> outlet) {
    return openTasks(nodeId, sessionId, outlet,
        () -> new TaskListStream(outlet, environment, loop, settings.assignments()));
  }

  /**
   * Renews the node's session and returns the time within which the next heartbeat is due.
   *
   * @throws Refusal if the node has no such session
   */
  public Duration heartbeat(String nodeId, String sessionId) {
    return heartbeat(nodeId, HeartbeatRequest.newBuilder().setSessionId(sessionId).build());
  }

  /** Also takes the node's time, or its answer to a probe. */
  public Duration heartbeat(String nodeId, HeartbeatRequest request) {
    requireRunning();
    NodeRecord record = registry.require(nodeId, request.getSessionId());
    if (request.getProbe() != 0) {
      // A renewal could shorten the lease, on whose length the node relies.
      record.holder().answered(request.getProbe());
      return Duration.ZERO;
    }
    if (request.hasTime()) {
      record.clock().measured(Duration.between(environment.now(), WireTime.instant(request.getTime())));
    }
    return presence.heartbeat(record);
  }

  /** The nodes with a clone or a wrong clock. */
  public Stream<ObjectStatus> statuses() {
    Map<String, Duration> offsets = new TreeMap<>();
    registry.all().forEach(record -> record.clock().get().ifPresent(offset -> offsets.put(record.nodeId(), offset)));
    offsets.put(ownNodeId, Duration.ZERO);
    return Stream.concat(clones.statuses(), SessionStatuses.ofClocks(offsets, ownNodeId, id -> store.view().get(Table.NODE, id)));
  }

  /**
   * Stores reported task statuses. The future completes after they are committed, so that acknowledged reports are never lost. It
   * fails with a {@link Refusal}.
   */
  public CompletableFuture<Void> updateTaskStatus(String nodeId, UpdateTaskStatusRequest request) {
    return report(nodeId, request.getSessionId(), reportWrites,
        session -> StatusReports.tasks(store.view(), session, request));
  }

  /** Stores which volumes the node has released; otherwise like {@link #updateTaskStatus}. */
  public CompletableFuture<Void> updateVolumeStatus(String nodeId, UpdateVolumeStatusRequest request) {
    return report(nodeId, request.getSessionId(), volumeWrites, session -> StatusReports.volumes(nodeId, request));
  }

  /** Ends all streams and fails all waiting calls, because the leadership is over. Does not block. */
  @Override
  public void close() {
    running = false;
    loop.execute(this::stop);
  }

  private void begin() {
    Subscription changes = store.watch(loop, watch);
    subscription = Optional.of(changes);
    StoreView start = changes.start();
    watch.begin(start);
    watchMembers();
    ReconnectGrace grace = ReconnectGrace.at(environment.monotonicNanos(), group);
    clones.begin(grace);
    start.all(Table.NODE).forEach(node -> {
      if (node.getStatus().getState() == NodeStatus.State.DOWN) {
        presence.foundDown(node);
      } else {
        presence.expectReturn(node, grace);
      }
    });
    presence.expectManagers(grace);
  }

  /** Stores that a task waits for a secret driver, or is rejected. Once its node has reported a status, that one counts. */
  private void reportMissingSecret(Task reported) {
    String taskId = reported.getId();
    if (store.view().get(Table.TASK, taskId).filter(task -> task.getStatus().getState() == TaskState.ASSIGNED).isPresent()) {
      reportWrites.submit(taskId, reported.getStatus().toBuilder().setTimestamp(WireTime.timestamp(environment.now())).build());
    }
  }

  /**
   * Watches the managers. The group keeps its listeners forever and outlives this dispatcher, so the listener must hold little
   * memory.
   */
  private void watchMembers() {
    AtomicReference<Runnable> hook = onMembersChange;
    hook.set(() -> loop.execute(() -> sessionUpdates.membersChanged(group.members())));
    group.onChange(() -> hook.get().run());
    sessionUpdates.membersChanged(group.members());
  }

  private void stop() {
    onMembersChange.set(() -> {});
    subscription.ifPresent(Subscription::close);
    registration.close();
    nodeWrites.close();
    presence.close();
    driverSecrets.close();
    reportWrites.close();
    orphanWrites.close();
    volumeWrites.close();
    registry.all().forEach(record -> sessionUpdates.endStreams(record, new Refusal(Refusal.Reason.NODE_MUST_DISCONNECT)));
    registry.clear();
    loop.close();
  }

  private OpenStream openTasks(String nodeId, String sessionId, Outlet<?> outlet, Supplier<TaskStream> stream) {
    return open(outlet, handle -> assignments.open(registry.require(nodeId, sessionId), stream.get(), handle));
  }

  /** Opens a stream on the loop. If the dispatcher refuses it or has stopped meanwhile, the stream ends with the reason. */
  private OpenStream open(Outlet<?> outlet, Consumer<StreamHandle> opening) {
    StreamHandle handle = new StreamHandle(loop);
    loop.execute(() -> {
      try {
        requireRunning();
        opening.accept(handle);
      } catch (Refusal refused) {
        outlet.fail(refused);
      } catch (RuntimeException broken) {
        outlet.fail(new Refusal(Refusal.Reason.FAILED));
        throw broken;
      }
    });
    if (!running) {
      outlet.fail(new Refusal(Refusal.Reason.STOPPED));
    }
    return handle;
  }

  private <V> CompletableFuture<Void> report(
      String nodeId, String sessionId, WriteQueue<V> queue, Function<NodeRecord, Map<String, V>> reports) {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    try {
      requireRunning();
      Map<String, V> found = reports.apply(registry.require(nodeId, sessionId));
      loop.execute(() -> queue.submit(found).whenComplete((ignored, failure) -> settle(answer, failure)));
      requireRunning();
    } catch (Refusal refused) {
      answer.completeExceptionally(refused);
    }
    return answer;
  }

  private static void settle(CompletableFuture<Void> answer, Throwable failure) {
    if (failure == null) {
      answer.complete(null);
    } else {
      answer.completeExceptionally(failure);
    }
  }

  private void requireRunning() {
    if (!running) {
      throw new Refusal(Refusal.Reason.STOPPED);
    }
  }

  /** Selects which of a node's reports to store (dispatch sheet, 1.7 and 1.8). Pure functions. */
  private static final class StatusReports {

    private StatusReports() {}

    /**
     * The reported statuses by task. Updates without a status and of unknown tasks are skipped.
     *
     * @throws Refusal {@code FOREIGN_TASK} if a task belongs to another node; the whole call is then ignored
     */
    static Map<String, TaskStatus> tasks(StoreView view, NodeRecord session, UpdateTaskStatusRequest request) {
      Map<String, TaskStatus> reports = new LinkedHashMap<>();
      for (TaskStatusUpdate update : request.getUpdatesList()) {
        Optional<Task> task = view.get(Table.TASK, update.getTaskId());
        task.ifPresent(found -> requireOwn(found, session.nodeId()));
        if (!update.hasStatus()) {
          log.warn("node {} reports task {} without a status", session.nodeId(), update.getTaskId());
        } else if (task.isPresent()) {
          boolean stoppedWithNode = update.getStatus().getStateValue() > TaskState.RUNNING_VALUE
              && TaskReason.of(update.getStatus()).is(ReasonCode.STOPPED_WITH_NODE);
          TaskStatus status = stoppedWithNode || endedBefore(session, task.get(), update.getStatus())
              ? update.getStatus().toBuilder().setNodeWasAway(true).build() : update.getStatus();
          reports.merge(update.getTaskId(), status, TaskReports::merge);
        }
      }
      return reports;
    }

    /**
     * Whether a task that was last reported as running had ended before the session began, perhaps because its machine failed.
     */
    private static boolean endedBefore(NodeRecord session, Task stored, TaskStatus reported) {
      // Only a task that was started can fail, although the report of its start may never have been sent.
      boolean started = stored.getStatus().getStateValue() >= TaskState.STARTING_VALUE || reported.getState() == TaskState.FAILED;
      // The version holds whatever the clocks of leaders say. The time holds when managers have changed the task since.
      boolean unheardOf = stored.getMeta().getVersion().getIndex() < session.sinceVersion()
          || TaskTime.of(stored).filter(session.since()::isAfter).isPresent();
      boolean ended = reported.getStateValue() > TaskState.RUNNING_VALUE || RunningMessage.of(reported).isDown();
      return started && !TaskStates.terminal(stored) && ended && unheardOf;
    }

    /** The volumes that the node has released, or could not release. */
    static Map<String, VolumeReports.Unpublished> volumes(String nodeId, UpdateVolumeStatusRequest request) {
      Map<String, VolumeReports.Unpublished> reports = new LinkedHashMap<>();
      request.getUpdatesList().stream()
          .filter(update -> update.getUnpublished() || !update.getFailure().isEmpty())
          .forEach(update -> reports.put(update.getId(), new VolumeReports.Unpublished(nodeId, update.getUnpublished() ? "" : update.getFailure())));
      return reports;
    }

    private static void requireOwn(Task task, String nodeId) {
      if (!task.getNodeId().equals(nodeId)) {
        throw new Refusal(Refusal.Reason.FOREIGN_TASK, "task " + task.getId() + " is not assigned to node " + nodeId);
      }
    }
  }
}
