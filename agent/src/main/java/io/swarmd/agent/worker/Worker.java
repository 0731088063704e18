package io.swarmd.agent.worker;

import io.swarmd.agent.database.TaskDatabase;
import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.agent.lease.TaskLease;
import io.swarmd.agent.volume.NodeVolumes;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateVolumeStatusRequest.VolumeStatusUpdate;
import io.swarmd.csi.NodeStorage;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the tasks of this node and moves them to their desired state, whether a manager can be reached or not (dispatch sheet,
 * 3.5 to 3.7). All state belongs to one event loop. A status is written to the database before it is reported. Statuses of one
 * turn of the loop are written and reported together; only the latest of each task is kept, so memory use is limited to one entry
 * per task.
 */
public final class Worker {

  private static final Logger log = LoggerFactory.getLogger(Worker.class);

  private final EventLoop loop;
  private final TaskExecutor executor;
  private final TaskDatabase database;
  private final Consumer<Map<String, TaskStatus>> reports;
  private final Consumer<RuntimeException> fatal;
  private final ManagerContact managers;
  private final TaskRunner.WorkerContext context;
  private final Map<String, TaskRunner> runners = new HashMap<>();
  private final Dependencies dependencies = new Dependencies();
  private final Map<String, TaskStatus> unwritten = new LinkedHashMap<>();
  /** The statuses of tasks for which no controller could be created; they are reported as well. */
  private final Map<String, TaskStatus> unresolved = new HashMap<>();
  private final Set<CompletableFuture<Void>> removals = new HashSet<>();
  private TaskWatcher watcher = TaskWatcher.NONE;
  private Optional<LogSaver> logSaver = Optional.empty();
  private NodeVolumes volumes;
  private Optional<TaskLease> lease = Optional.empty();
  private boolean sweepPending;
  private boolean leaving;
  private boolean failed;
  private boolean closed;

  /**
   * @param loop all methods are called on this loop
   * @param reports receives statuses after they were written; called on the loop
   * @param fatal called when the database fails and the agent must end
   */
  public Worker(
      EventLoop loop,
      Environment environment,
      Duration retryPause,
      TaskExecutor executor,
      TaskDatabase database,
      Consumer<Map<String, TaskStatus>> reports,
      Consumer<RuntimeException> fatal) {
    this.loop = loop;
    this.executor = executor;
    this.database = database;
    this.reports = reports;
    this.fatal = fatal;
    this.managers = new ManagerContact(loop, environment::now, time -> guarded(() -> database.putLastContact(time)));
    this.context =
        new TaskRunner.WorkerContext(loop, environment::now, retryPause, this::changed, managers, dependencies::missing);
    useStorage(NodeStorage.NONE, volume -> CompletableFuture.completedFuture(null));
  }

  /**
   * Sets the drivers that mount cluster volumes; call this before any task is added.
   *
   * @param report reports to the managers what became of a volume; completes when they have stored it
   */
  public void useStorage(NodeStorage storage, Function<VolumeStatusUpdate, CompletableFuture<Void>> report) {
    volumes = new NodeVolumes(storage, new NodeVolumes.Context(
        loop, work -> loop.execute(() -> guarded(work)), database, dependencies::findSecret, report));
  }

  /** Saves the log of a task that has ended, before the task is removed. */
  public interface LogSaver {
    CompletableFuture<Void> save(Task task, TaskLogs logs);
  }

  /** Ties at-most-one tasks to the lease; call this before any task is added. */
  public void useLease(TaskLease ofNode) {
    lease = Optional.of(ofNode);
  }

  /** Has logs outlive their tasks. */
  public void saveLogs(LogSaver saver) {
    logSaver = Optional.of(saver);
  }

  /** Sets the watcher; call this before any task is added. */
  public void watch(TaskWatcher taskWatcher) {
    watcher = taskWatcher;
  }

  /**
   * Has tasks restart while no manager responds; call this just before {@link #recover}.
   *
   * @param reportsDelivered completes when a manager has acknowledged all reports so far
   * @param restoreNetworks called before the first restart, if no manager has responded since this call
   */
  public void keepTasksAlive(Supplier<CompletableFuture<Void>> reportsDelivered, Runnable restoreNetworks) {
    managers.start(database.lastContact(), reportsDelivered, restoreNetworks);
  }

  /** Leaves exited tasks to the managers, and reports all statuses. */
  public void sessionOpened() {
    managers.connected();
    reportAll();
  }

  public void sessionClosed() {
    managers.disconnected();
  }

  /** The node was removed from its swarm or is a clone, so its tasks no longer restart. */
  public void nodeRemoved() {
    managers.removed();
  }

  /**
   * Restores the tasks from the database, before a manager is reached. Running tasks are adopted; the results of ended ones are
   * collected.
   */
  public void recover() {
    List<TaskDatabase.Entry> entries = database.entries();
    List<String> unassigned =
        entries.stream().filter(entry -> !entry.assigned()).map(entry -> entry.task().getId()).toList();
    database.apply(List.of(), Map.of(), unassigned);
    List<TaskDatabase.Entry> known = entries.stream().filter(TaskDatabase.Entry::assigned).toList();
    Set<String> ids = new HashSet<>();
    known.forEach(entry -> ids.add(entry.task().getId()));
    // Without their records, running tasks look like leftovers until the managers assign them again.
    sweepPending = database.mayLackTasks();
    if (!sweepPending) {
      executor.sweep(ids);
    }
    volumes.recover();
    database.configs().forEach(dependencies::put);
    known.forEach(entry -> start(entry.task(), entry.status().orElse(TaskStatus.getDefaultInstance())));
  }

  /** Applies one assignment message: secrets and configs first, then tasks (3.5.1). Ignored while all tasks are being stopped. */
  public void apply(Assigned assigned) {
    if (!leaving) {
      guarded(() -> applyInOrder(assigned));
    }
  }

  private void applyInOrder(Assigned assigned) {
    if (sweepPending && assigned.complete()) {
      sweepPending = false;
      executor.sweep(assigned.tasks().stream().map(Task::getId).collect(Collectors.toSet()));
    }
    applyDependencies(assigned);
    List<String> removed = assigned.complete() ? missingFrom(assigned.tasks()) : assigned.removedTasks();
    database.apply(assigned.tasks(), firstStatuses(assigned.tasks()), removed);
    syncIfAny(removed, task -> !TaskStates.terminal(task));
    assigned.tasks().forEach(this::applyTask);
    removed.forEach(this::remove);
    volumes.apply(assigned.attachedVolumes(), assigned.removedVolumes(), assigned.complete() && assigned.withDependencies());
  }

  private void saveConfigs(Assigned assigned) {
    Set<String> removed = new HashSet<>(assigned.removedConfigs());
    if (assigned.complete() && assigned.withDependencies()) {
      removed.addAll(dependencies.configs.keySet());
      assigned.configs().forEach(config -> removed.remove(config.getId()));
    }
    for (Config config : assigned.configs()) {
      if (!LocalRestarts.maySave(config)) {
        removed.add(config.getId());
      } else if (!config.equals(dependencies.configs.get(config.getId()))) {
        database.putConfig(config);
      }
    }
    removed.forEach(database::removeConfig);
  }

  private void applyDependencies(Assigned assigned) {
    saveConfigs(assigned);
    if (assigned.complete() && assigned.withDependencies()) {
      dependencies.clear();
    }
    assigned.secrets().forEach(dependencies::put);
    assigned.configs().forEach(dependencies::put);
    if (!assigned.complete()) {
      assigned.removedSecrets().forEach(dependencies::removeSecret);
      assigned.removedConfigs().forEach(dependencies::removeConfig);
    }
  }

  /**
   * The first statuses, stored together with new tasks. Otherwise, after a crash in between, a running task would look as if it
   * had never started.
   */
  private Map<String, TaskStatus> firstStatuses(List<Task> tasks) {
    Map<String, TaskStatus> first = new HashMap<>();
    for (Task task : tasks) {
      if (!runners.containsKey(task.getId()) && database.status(task.getId()).isEmpty()) {
        first.put(task.getId(), task.getStatus());
      }
    }
    return first;
  }

  private List<String> missingFrom(Collection<Task> tasks) {
    Set<String> missing = new HashSet<>(runners.keySet());
    missing.addAll(unresolved.keySet());
    tasks.forEach(task -> missing.remove(task.getId()));
    return List.copyOf(missing);
  }

  private void applyTask(Task task) {
    TaskRunner runner = runners.get(task.getId());
    if (runner != null) {
      runner.update(task);
    } else {
      TaskStatus stored = database.status(task.getId()).orElse(task.getStatus());
      start(task, unresolved.getOrDefault(task.getId(), stored));
    }
  }

  /** Creates a controller for a task and starts to move it on from the given status (4.2). */
  private void start(Task task, TaskStatus status) {
    TaskController controller;
    try {
      TaskController plain = volumes.control(task, controllerOf(task, status));
      controller = OneOff.is(task) ? new OneOffController(plain, loop)
          : lease.map(it -> it.control(task, status, plain)).orElse(plain);
    } catch (RuntimeException refusal) {
      refuse(task, status, refusal);
      return;
    }
    unresolved.remove(task.getId());
    TaskStatus resolved =
        StatusRules.stamped(status, StatusRules.resolved(status), context.clock().get());
    TaskRunner runner = new TaskRunner(task.toBuilder().setStatus(resolved).build(), controller, context);
    runners.put(task.getId(), runner);
    watcher.taken(task, controller);
    changed(task.getId(), resolved);
    runner.advance();
  }

  private TaskController controllerOf(Task task, TaskStatus status) {
    TaskDependencies allowed = dependencies.of(task, volumes);
    try {
      return executor.controller(task, allowed);
    } catch (RuntimeException refusal) {
      if (status.getState() != TaskState.STARTING && status.getState() != TaskState.RUNNING) {
        throw refusal;
      }
      return new RefusedController(executor.controller(RefusedController.withoutOptions(task), allowed), refusal);
    }
  }

  private void refuse(Task task, TaskStatus status, RuntimeException refusal) {
    TaskStatus refused =
        StatusRules.stamped(status, StatusRules.unresolved(status, refusal), context.clock().get());
    log.info("task {} is rejected: {}", TaskName.of(task), refused.getErr());
    unresolved.put(task.getId(), refused);
    changed(task.getId(), refused);
  }

  private void remove(String taskId) {
    unwritten.remove(taskId);
    unresolved.remove(taskId);
    TaskRunner runner = runners.remove(taskId);
    if (runner == null) {
      return;
    }
    watcher.removed(taskId);
    lease.ifPresent(it -> it.release(taskId));
    CompletableFuture<Void> removal = runner.remove(logSaver);
    if (removal.isDone()) {
      volumes.removed(taskId);
    } else {
      removals.add(removal);
      removal.whenComplete((nothing, failure) -> loop.execute(() -> {
        removals.remove(removal);
        guarded(() -> volumes.removed(taskId));
      }));
    }
  }

  private void changed(String taskId, TaskStatus status) {
    if (unwritten.isEmpty()) {
      loop.execute(this::writeAndReport);
    }
    unwritten.put(taskId, status);
    volumes.changed(taskId, status.getState());
    if (status.getStateValue() > TaskState.RUNNING_VALUE) {
      lease.ifPresent(it -> it.release(taskId));
    }
  }

  private void writeAndReport() {
    guarded(() -> {
      if (unwritten.isEmpty()) {
        return;
      }
      Map<String, TaskStatus> statuses = new LinkedHashMap<>(unwritten);
      unwritten.clear();
      database.putStatuses(statuses);
      syncIfAny(statuses.keySet(), TaskStates::terminal);
      reports.accept(statuses);
    });
  }

  /** A power loss must not bring back a task whose addresses the managers have freed. */
  private void syncIfAny(Collection<String> taskIds, Predicate<Task> condition) {
    if (taskIds.stream().map(runners::get)
        .anyMatch(runner -> runner != null && condition.test(runner.task()) && runner.isRestartable())) {
      database.sync();
    }
  }

  /** Reports the status of every task again, as each new session requires (3.7); also if there are no tasks. */
  public void reportAll() {
    guarded(() -> {
      writeAndReport();
      Map<String, TaskStatus> all = new LinkedHashMap<>(unresolved);
      runners.forEach((id, runner) -> all.put(id, runner.task().getStatus()));
      reports.accept(all);
    });
  }

  /** Stops all tasks because the node stops. They remain stored as failed. */
  public CompletableFuture<Void> stopTasks() {
    leaving = true;
    List<CompletableFuture<Void>> endings = new ArrayList<>(removals);
    // Manually started containers keep running, so they keep their addresses.
    runners.values().stream().filter(runner -> !runner.task().getSpec().hasAttachment())
        .forEach(runner -> endings.add(runner.stopWithNode()));
    return CompletableFuture.allOf(endings.toArray(CompletableFuture[]::new))
        .thenRunAsync(this::writeAndReport, loop);
  }

  /** Removes all tasks for good. Completes when none of them runs. */
  public CompletableFuture<Void> leave() {
    logSaver = Optional.empty();
    apply(Assigned.none());
    leaving = true;
    return CompletableFuture.allOf(removals.toArray(CompletableFuture[]::new))
        .thenComposeAsync(removed -> volumes.leave(), loop);
  }

  /** Releases all tasks, which keep running, and closes the database. */
  public void close() {
    if (!closed) {
      writeAndReport();
      closed = true;
      runners.values().forEach(TaskRunner::close);
      database.close();
    }
  }

  /** All tasks with their current statuses. */
  public List<Task> tasks() {
    return runners.values().stream().map(TaskRunner::task).toList();
  }

  private void guarded(Runnable work) {
    if (closed || failed) {
      return;
    }
    try {
      work.run();
    } catch (RuntimeException failure) {
      failed = true;
      fatal.accept(failure);
    }
  }

  /**
   * The secrets and configs received with the assignments; secrets are kept in memory only. Written on the worker's loop, read
   * by the threads of executors (dispatch sheet, 3.10).
   */
  private static final class Dependencies {

    private final Map<String, Secret> secrets = new ConcurrentHashMap<>();
    private final Map<String, Config> configs = new ConcurrentHashMap<>();

    void clear() {
      secrets.clear();
      configs.clear();
    }

    void put(Secret secret) {
      secrets.put(secret.getId(), secret);
    }

    void put(Config config) {
      configs.put(config.getId(), config);
    }

    void removeSecret(String id) {
      secrets.remove(id);
    }

    void removeConfig(String id) {
      configs.remove(id);
    }

    Optional<Secret> findSecret(String id) {
      return Optional.ofNullable(secrets.get(id));
    }

    Optional<String> missing(Task task) {
      ContainerSpec spec = task.getSpec().getContainer();
      return spec.getSecretsList().stream()
          .filter(secret -> !secrets.containsKey(secret.getSecretId())
              && !secrets.containsKey(secret.getSecretId() + "." + task.getId()))
          .map(secret -> "secret " + secret.getSecretName()).findFirst()
          .or(() -> spec.getConfigsList().stream().filter(config -> !configs.containsKey(config.getConfigId()))
              .map(config -> "config " + config.getConfigName()).findFirst());
    }

    /** Limits a task to the secrets and configs that its container spec references, and to its own volumes. */
    TaskDependencies of(Task task, NodeVolumes volumes) {
      Set<String> secretIds = task.getSpec().getContainer().getSecretsList().stream()
          .map(SecretReference::getSecretId).collect(Collectors.toUnmodifiableSet());
      Set<String> configIds = task.getSpec().getContainer().getConfigsList().stream()
          .map(ConfigReference::getConfigId).collect(Collectors.toUnmodifiableSet());
      return new Restricted(task, volumes, secretIds, configIds);
    }

    private final class Restricted implements TaskDependencies {

      private final Task task;
      private final NodeVolumes volumes;
      private final Set<String> secretIds;
      private final Set<String> configIds;

      Restricted(Task task, NodeVolumes volumes, Set<String> secretIds, Set<String> configIds) {
        this.task = task;
        this.volumes = volumes;
        this.secretIds = secretIds;
        this.configIds = configIds;
      }

      @Override
      public Secret secret(String id) {
        refuseUnless(secretIds.contains(id), "task not authorized to access secret " + id);
        // A secret created for this task alone arrives with the task id in its id; the task references it without.
        Secret own = secrets.get(id + "." + task.getId());
        Secret found = own != null ? own.toBuilder().setId(id).build() : secrets.get(id);
        refuseUnless(found != null, "secret " + id + " not found");
        return found;
      }

      @Override
      public Config config(String id) {
        refuseUnless(configIds.contains(id), "task not authorized to access config " + id);
        Config found = configs.get(id);
        refuseUnless(found != null, "config " + id + " not found");
        return found;
      }

      @Override
      public MountedVolume volume(String id) {
        return volumes.mounted(task, id);
      }

      private static void refuseUnless(boolean allowed, String text) {
        if (!allowed) {
          throw new IllegalArgumentException(text);
        }
      }
    }
  }
}
