package io.swarmd.bench.worker;

import com.google.protobuf.Timestamp;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Assignment;
import io.swarmd.api.AssignmentChange;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.AssignmentsRequest;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.HeartbeatResponse;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateTaskStatusRequest;
import io.swarmd.api.UpdateTaskStatusRequest.TaskStatusUpdate;
import io.swarmd.api.UpdateTaskStatusResponse;
import io.swarmd.api.WeightedPeer;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.api.v1.ReportUsageResponse;
import io.swarmd.api.v1.UsageReportsGrpc;
import io.swarmd.bench.cluster.Services;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.CallAnswer;
import io.swarmd.identity.transport.NodeChannels;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A simulated worker: session, heartbeats, assignments and reports, with at most one report call at a time. If the session is
 * lost, it opens another with the next known manager after a pause. Thread-safe. Owns a connection but no thread.
 */
final class HollowWorker implements AutoCloseable {

  private static final long RETRY_MILLIS = 200;
  private static final long DEFAULT_PERIOD_MILLIS = 5000;

  private final NodeIdentity identity;
  private final NodeDescription description;
  private final int reportsPerCall;
  private final ScheduledExecutorService timers;
  private final FleetListener listener;
  private final TaskReports reports = new TaskReports();
  private final CompletableFuture<Void> registered = new CompletableFuture<>();
  private List<String> managers;
  private int turn;
  private ManagedChannel channel;
  private DispatcherGrpc.DispatcherStub dispatcher;
  private String session = "";
  private boolean reporting;
  private boolean closed;

  /**
   * @param manager the first to try
   * @param reportsPerCall maximum number of reports in one call
   * @param timers for heartbeats and pauses; its tasks do not block
   */
  HollowWorker(NodeIdentity identity, NodeDescription description, String manager, int reportsPerCall,
      ScheduledExecutorService timers, FleetListener listener) {
    this.identity = identity;
    this.description = description;
    this.managers = List.of(manager);
    this.reportsPerCall = reportsPerCall;
    this.timers = timers;
    this.listener = listener;
  }

  /** Opens a session. Completes when a manager has accepted the worker for the first time. */
  synchronized CompletableFuture<Void> start() {
    open();
    return registered;
  }

  synchronized int liveTasks() {
    return reports.live();
  }

  synchronized int knownTasks() {
    return reports.known();
  }

  /** Sends counters that grow with the clock. */
  synchronized void reportUsage() {
    if (channel != null) {
      long now = System.nanoTime();
      ReportUsageRequest.Builder report = ReportUsageRequest.newBuilder().setClockNanos(now);
      reports.reached.keySet().forEach(taskId -> report.addTasksBuilder().setTaskId(taskId).setCpuNanos(now / 10)
          .setMemoryBytes(1 << 26).setMemoryWithCacheBytes(1 << 27).setReceivedBytes(now >> 16).setSentBytes(now >> 16));
      UsageReportsGrpc.newStub(channel).report(report.build(), new Stream<ReportUsageResponse>(channel, taken -> { }));
    }
  }

  private void open() {
    if (closed) {
      return;
    }
    String manager = managers.get(turn++ % managers.size());
    channel = NodeChannels.toManager(identity, manager).directExecutor().build();
    dispatcher = DispatcherGrpc.newStub(channel);
    session = "";
    reporting = false;
    ManagedChannel mine = channel;
    dispatcher.session(SessionRequest.newBuilder().setDescription(description).build(),
        new Stream<SessionMessage>(mine, this::news));
  }

  private void news(SessionMessage message) {
    if (message.getManagersCount() > 0) {
      managers = message.getManagersList().stream()
          .map(WeightedPeer::getPeer).map(peer -> peer.getAddr()).sorted().toList();
    }
    if (session.isEmpty()) {
      session = message.getSessionId();
      dispatcher.assignments(AssignmentsRequest.newBuilder().setSessionId(session).build(),
          new Stream<AssignmentsMessage>(channel, this::assigned));
      heartbeat(channel);
      registered.complete(null);
    }
  }

  private void assigned(AssignmentsMessage message) {
    reports.apply(message);
    report();
  }

  private synchronized void heartbeat(ManagedChannel mine) {
    if (closed || mine != channel) {
      return;
    }
    dispatcher.heartbeat(HeartbeatRequest.newBuilder().setSessionId(session).build(),
        new Stream<HeartbeatResponse>(mine, response -> {
          long millis = TimeUnit.SECONDS.toMillis(response.getPeriod().getSeconds())
              + TimeUnit.NANOSECONDS.toMillis(response.getPeriod().getNanos());
          timers.schedule(
              () -> heartbeat(mine), millis > 0 ? millis : DEFAULT_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        }));
  }

  private void report() {
    if (reporting || closed) {
      return;
    }
    List<TaskStatusUpdate> batch = reports.take(reportsPerCall, Instant.now());
    if (batch.isEmpty()) {
      return;
    }
    reporting = true;
    ManagedChannel mine = channel;
    UpdateTaskStatusRequest request =
        UpdateTaskStatusRequest.newBuilder().setSessionId(session).addAllUpdates(batch).build();
    CallAnswer<UpdateTaskStatusResponse> answer = new CallAnswer<>(UnaryOperator.identity());
    dispatcher.updateTaskStatus(request, answer);
    answer.future().whenComplete((response, failure) -> answered(mine, batch, failure));
  }

  private void answered(ManagedChannel mine, List<TaskStatusUpdate> batch, Throwable failure) {
    if (failure == null) {
      listener.reported(batch);
    }
    synchronized (this) {
      if (failure != null) {
        reports.putBack(batch);
        lost(mine, failure);
      } else if (mine == channel) {
        reporting = false;
        report();
      }
    }
  }

  private synchronized void lost(ManagedChannel mine, Throwable failure) {
    if (closed || mine != channel) {
      return;
    }
    listener.sessionLost(identity.current().nodeId(), failure);
    channel = null;
    mine.shutdownNow();
    timers.schedule(() -> {
      synchronized (this) {
        open();
      }
    }, RETRY_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  /** Receives the answers of a call, and ignores them once its connection was given up. */
  private final class Stream<A> implements StreamObserver<A> {

    private final ManagedChannel mine;
    private final Consumer<A> receiver;

    Stream(ManagedChannel mine, Consumer<A> receiver) {
      this.mine = mine;
      this.receiver = receiver;
    }

    @Override
    public void onNext(A value) {
      synchronized (HollowWorker.this) {
        if (!closed && mine == channel) {
          receiver.accept(value);
        }
      }
    }

    @Override
    public void onError(Throwable failure) {
      lost(mine, failure);
    }

    @Override
    public void onCompleted() {}
  }

  /**
   * The tasks of one worker and their unsent reports. A task reports its desired state, RUNNING or READY; all others report
   * SHUTDOWN. Only the latest report of a task is kept. Not thread-safe.
   */
  static final class TaskReports {

    private static final Set<TaskState> ENDED = Set.of(TaskState.COMPLETE, TaskState.SHUTDOWN, TaskState.FAILED);

    private final Map<String, TaskState> reached = new HashMap<>();
    private final Map<String, TaskState> waiting = new LinkedHashMap<>();
    private int live;

    void apply(AssignmentsMessage message) {
      if (message.getType() == AssignmentsMessage.Type.COMPLETE) {
        Set<String> named = new HashSet<>();
        message.getChangesList().forEach(change -> named.add(change.getAssignment().getTask().getId()));
        reached.keySet().retainAll(named);
        waiting.keySet().retainAll(named);
        live = (int) reached.values().stream().filter(TaskReports::lives).count();
      }
      message.getChangesList().forEach(this::apply);
    }

    private void apply(AssignmentChange change) {
      if (change.getAssignment().getItemCase() != Assignment.ItemCase.TASK) {
        return;
      }
      Task task = change.getAssignment().getTask();
      if (change.getAction() == AssignmentChange.AssignmentAction.REMOVE) {
        live -= lives(reached.remove(task.getId())) ? 1 : 0;
        waiting.remove(task.getId());
        return;
      }
      boolean crashes =
          task.getDesiredState() == TaskState.RUNNING && task.getServiceAnnotations().containsLabels(Services.CRASHES);
      TaskState answer = crashes ? TaskState.FAILED : answer(task.getDesiredState());
      TaskState before = reached.get(task.getId());
      if (before == null || before.getNumber() < answer.getNumber()) {
        reached.put(task.getId(), answer);
        live += (lives(answer) ? 1 : 0) - (lives(before) ? 1 : 0);
        if (task.getStatus().getState().getNumber() < answer.getNumber()) {
          waiting.put(task.getId(), answer);
        }
      }
    }

    private static TaskState answer(TaskState desired) {
      return switch (desired) {
        case READY, RUNNING, COMPLETE -> desired;
        default -> desired.getNumber() < TaskState.READY.getNumber() ? TaskState.ACCEPTED : TaskState.SHUTDOWN;
      };
    }

    /** Removes and returns up to this number of reports, oldest first. */
    List<TaskStatusUpdate> take(int most, Instant now) {
      List<TaskStatusUpdate> taken = new ArrayList<>();
      Timestamp moment = Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()).build();
      for (var entries = waiting.entrySet().iterator(); entries.hasNext() && taken.size() < most; entries.remove()) {
        Map.Entry<String, TaskState> next = entries.next();
        taken.add(TaskStatusUpdate.newBuilder().setTaskId(next.getKey())
            .setStatus(TaskStatus.newBuilder().setTimestamp(moment).setState(next.getValue()).setMessage("hollow"))
            .build());
      }
      return taken;
    }

    /** Adds reports again after a failed call, unless there are newer ones. */
    void putBack(List<TaskStatusUpdate> unsent) {
      unsent.stream().filter(update -> reached.containsKey(update.getTaskId()))
          .forEach(update -> waiting.putIfAbsent(update.getTaskId(), update.getStatus().getState()));
    }

    private static boolean lives(TaskState state) {
      return state != null && !ENDED.contains(state);
    }

    /** The number of assigned tasks that have not ended. It is kept up to date, because it is read very often. */
    int live() {
      return live;
    }

    /** The number of assigned tasks, including ended ones that the managers have not deleted yet. */
    int known() {
      return reached.size();
    }
  }
}
