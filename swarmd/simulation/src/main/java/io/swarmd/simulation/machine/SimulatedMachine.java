package io.swarmd.simulation.machine;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.lease.Watchdog;
import io.swarmd.agent.network.NetworkListener;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.simulation.storage.MachineDisks;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A machine whose tasks take time to prepare, start and stop, and fail or end at random. When the agent is killed, tasks keep
 * running and the next agent takes them over.
 */
public final class SimulatedMachine implements TaskExecutor, NetworkListener, Watchdog {

  /** The address of every machine, as the managers see it. */
  public static final String ADDRESS = "192.168.100.7";

  private final Environment environment;
  private final EventLoop loop;
  private final String nodeId;
  private final Observer observer;
  private final MachineDisks disks;
  private final SlotData data;
  private Predicate<Task> fetchImage = _ -> true;
  private NodeDescription description;
  private final TreeMap<String, SimulatedTask> tasks = new TreeMap<>();
  private final Map<String, Timer> watchdogs = new HashMap<>();
  private UnaryOperator<Task> claimsFilter = UnaryOperator.identity();
  private final Set<String> killedByWatchdog = new TreeSet<>();
  private boolean isWatchdogBroken;
  private Function<Task, Optional<Exit>> exits = _ -> Optional.empty();
  private Optional<Duration> exitReportDelay = Optional.empty();
  private TaskBehavior behavior = TaskBehavior.ROUGH;
  private Optional<Function<Task, Optional<TaskCounters>>> meter = Optional.empty();
  private Function<Task, CountedRequests> pages = task -> CountedRequests.newBuilder().setProblem("it has no page").build();

  /** @param description hardware and software of the machine */
  public SimulatedMachine(
      Environment environment, String nodeId, NodeDescription description, MachineDisks disks, Observer observer) {
    this.environment = environment;
    this.loop = environment.newLoop("machine-" + nodeId);
    this.nodeId = nodeId;
    this.description = description;
    this.disks = disks;
    this.observer = observer;
    this.data = new SlotData(nodeId, observer);
  }

  /** The data of sticky slots. It survives a power failure. */
  public SlotData data() {
    return data;
  }

  /** Changes each task before its volumes are checked, so that a test can show what the checks prevent. */
  public void filterClaims(UnaryOperator<Task> filter) {
    claimsFilter = filter;
  }

  UnaryOperator<Task> claimsFilter() {
    return claimsFilter;
  }

  /** Whether a task runs with the volume. */
  public boolean uses(String volume) {
    return tasks.values().stream().anyMatch(task -> task.runsWith(volume));
  }

  public boolean writes(String volume) {
    return tasks.values().stream().anyMatch(task -> task.writes(volume));
  }

  /** Responds to a manager's query for local volumes. */
  public NodeVolumes listVolumes(LocalVolumesCall call) {
    try {
      return data.list(call, this::uses);
    } catch (IOException failure) {
      return NodeVolumes.newBuilder().setError(failure.getMessage()).build();
    }
  }

  /** Changes the hardware of the machine. The agent reads it with {@link #describe}. */
  public void changeHardware(NodeDescription other) {
    description = other;
  }

  public void behavior(TaskBehavior now) {
    behavior = now;
  }

  public record Exit(Duration after, int code) {}

  /** Lets tasks exit by their specs. The function is called at each start; if it returns nothing, the behavior applies. */
  public void exitWhen(Function<Task, Optional<Exit>> program) {
    exits = program;
  }

  /** Lets the agent learn of exits this late, as from a busy Engine. It can then also check whether a task still runs. */
  public void delayExitReports(Duration delay) {
    exitReportDelay = Optional.of(delay);
  }

  boolean checksTasks() {
    return exitReportDelay.isPresent();
  }

  void reportExit(Runnable report) {
    exitReportDelay.filter(Duration::isPositive).ifPresentOrElse(delay -> loop.schedule(delay, report), report);
  }

  /** Returns whether the task has such an exit. */
  boolean scheduleExit(Task task, IntConsumer end) {
    Optional<Exit> exit = exits.apply(task);
    exit.ifPresent(planned -> loop.schedule(planned.after(), () -> end.accept(planned.code())));
    return exit.isPresent();
  }

  /** Enables usage metrics for new tasks. They are off by default, which keeps long simulations fast. */
  public void measure(Function<Task, Optional<TaskCounters>> counters) {
    meter = Optional.of(counters);
  }

  Optional<Function<Task, Optional<TaskCounters>>> meter() {
    return meter;
  }

  /** Sets the request counts on the tasks' Prometheus endpoints. */
  public void countRequests(Function<Task, CountedRequests> counters) {
    pages = counters;
  }

  CountedRequests requests(Task task) {
    return pages.apply(task);
  }

  TaskBehavior behavior() {
    return behavior;
  }

  boolean chance(double probability) {
    return probability > 0 && environment.random().nextDouble() < probability;
  }

  /**
   * Runs the step after a random delay.
   *
   * @param maxDelay the maximum delay
   */
  void runLater(Duration maxDelay, Runnable step) {
    loop.schedule(Duration.ofNanos(environment.random().nextLong(1 + maxDelay.toNanos())), step);
  }

  void started(Task task, boolean again) {
    disks.started(task);
    data.write(task, true);
    if (again) {
      observer.taskRestarts(task, nodeId);
    } else {
      observer.taskStarts(task, nodeId);
    }
  }

  void ended(Task task) {
    disks.ended(task);
    data.write(task, false);
    observer.taskEnds(task, nodeId);
  }

  void forget(String taskId) {
    tasks.remove(taskId);
  }

  /** The ids of the running tasks. */
  public Set<String> running() {
    Set<String> running = new TreeSet<>();
    tasks.forEach((id, task) -> {
      if (task.isRunning()) {
        running.add(id);
      }
    });
    return running;
  }

  /** Ends all tasks without a report, as a power failure does. */
  public void losePower() {
    tasks.values().forEach(SimulatedTask::losePower);
    disks.losePower();
  }

  @Override
  public CompletableFuture<NodeDescription> describe() {
    return CompletableFuture.completedFuture(description);
  }

  /** From now on, no deadline can be set or renewed. */
  public void breakWatchdog() {
    isWatchdogBroken = true;
  }

  @Override
  public CompletableFuture<Void> killAfter(String taskId, String containerId, Duration delay) {
    if (isWatchdogBroken) {
      return CompletableFuture.failedFuture(new IllegalStateException("cannot fork"));
    }
    Timer earlier = watchdogs.put(taskId, loop.schedule(delay, () -> {
      watchdogs.remove(taskId);
      if (running().contains(taskId)) {
        killedByWatchdog.add(taskId);
      }
      kill(taskId);
    }));
    if (earlier != null) {
      earlier.cancel();
    }
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public boolean hasKilled(String taskId) {
    return killedByWatchdog.contains(taskId);
  }

  @Override
  public void forgetKill(String taskId) {
    killedByWatchdog.remove(taskId);
  }

  /** Ends a task as SIGKILL does. */
  public void kill(String taskId) {
    Optional.ofNullable(tasks.get(taskId)).filter(SimulatedTask::isRunning).ifPresent(task -> task.end(137));
  }

  @Override
  public void setNetworks(NetworksMessage message) {
    observer.networksReceived(nodeId, message);
  }

  @Override
  public TaskController controller(Task task, TaskDependencies dependencies) {
    SimulatedTask controller = tasks.computeIfAbsent(task.getId(), id -> new SimulatedTask(this, task));
    controller.update(task);
    return controller;
  }

  @Override
  public void sweep(Set<String> knownTaskIds) {
    observer.agentStarted(nodeId);
    data.agentStarted();
    tasks.values().stream().filter(task -> !knownTaskIds.contains(task.id())).toList().forEach(SimulatedTask::remove);
  }

  /** @param fetch returns false while the task's image is unavailable */
  public void fetchImagesBy(Predicate<Task> fetch) {
    fetchImage = fetch;
  }

  boolean fetchImage(Task task) {
    return fetchImage.test(task);
  }
}
