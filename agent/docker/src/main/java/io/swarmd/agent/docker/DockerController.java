package io.swarmd.agent.docker;

import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.data.PostgresServers;
import io.swarmd.agent.docker.data.TaskDataChecks;
import io.swarmd.agent.docker.device.EngineDevices;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.exec.CallOrder;
import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDisk;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.reason.ReasonCode;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Controls a task that runs as a container (dispatch sheet, 5.6). Long operations run on threads of the executor. A lock keeps
 * preparing, starting and stopping apart, so that a start that comes after a shutdown does nothing. Waiting for health or for the
 * end needs no thread.
 */
final class DockerController implements TaskController {

  private final TaskContainer wanted;
  private final EngineDevices devices;
  private final PayloadTemplates payloads;
  private final Function<String, MountedVolume> volumes;
  private final DockerExecutorContext context;
  private final ImagePull pull;
  private final TaskDataChecks data;
  private final OwnerWatch owners;
  private final EngineContainer onEngine;
  private final TaskVolumes localVolumes;
  private final UploadVolumes uploads;
  private final ContainerHealth health;
  private final ContainerReadings readings;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Optional<ContainerStatus> status = Optional.empty();
  /** The container as it was created, until the first attempt to start it. */
  private volatile Optional<Container> created = Optional.empty();
  /** Whether this process started the container, and not an earlier one. */
  private volatile boolean startedHere;
  private volatile BiConsumer<ReasonCode, String> progress = (_, _) -> { };
  private volatile Consumer<Boolean> serving = _ -> { };
  private final ContainerExitWatch exitWatch = new ContainerExitWatch(alive -> serving.accept(alive));
  /** How often the Engine had been lost when the container was last seen running. */
  private volatile int engineLosses;
  /** Whether the started container has a health check. */
  private volatile boolean checked;
  private volatile boolean ending;
  private volatile boolean over;

  /** @param volumes returns a mounted cluster volume by its id */
  DockerController(TaskContainer wanted, EngineDevices devices, PayloadTemplates payloads,
      Function<String, MountedVolume> volumes, DockerExecutorContext context) {
    this.devices = devices;
    this.wanted = wanted;
    this.payloads = payloads;
    this.volumes = volumes;
    this.context = context;
    this.engineLosses = context.events().losses();
    this.owners = new OwnerWatch(wanted.task(), context);
    this.pull = new ImagePull(wanted, context);
    this.data = new TaskDataChecks(wanted.task(), context.moves());
    this.onEngine = new EngineContainer(wanted, context);
    this.localVolumes = new TaskVolumes(wanted, payloads, context);
    this.uploads = new UploadVolumes(wanted.task(), context);
    this.health = new ContainerHealth(wanted, context, () -> over, text -> progress.accept(ReasonCode.NOT_HEALTHY_YET, text));
    this.readings = new ContainerReadings(wanted, context);
    context.networks().use(taskId(), wanted.networks());
  }

  private String taskId() {
    return wanted.task().getId();
  }

  private CompletableFuture<Void> runLocked(Runnable work) {
    return CompletableFuture.runAsync(() -> {
      lock.lock();
      try {
        work.run();
      } finally {
        lock.unlock();
      }
    }, context.threads());
  }

  @Override
  public void update(Task task) {
    data.update(task);
  }

  @Override
  public void onProgress(BiConsumer<ReasonCode, String> listener) {
    progress = listener;
    pull.onProgress(text -> listener.accept(ReasonCode.OTHER, text));
    uploads.onProgress(text -> listener.accept(ReasonCode.OTHER, text));
  }

  @Override
  public void onServing(Consumer<Boolean> listener) {
    serving = listener;
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return runLocked(() -> {
      requireWanted();
      data.beforeCreation();
      if (owners.names().isEmpty()) {
        create();
      } else {
        // The container names those of the owners, which may be replaced before it starts.
        pull.await();
      }
    });
  }

  private void create() {
    created = Optional.of(new ContainerCreation(wanted, devices, payloads, volumes, context, pull).run());
    status = created.map(Container::status);
    uploads.fill();
  }

  /** Creates the container of a task with shared namespaces, unless it has one for the current owners. */
  private void joinOwners(boolean again) {
    Optional<Container> found = onEngine.findOwn();
    if (found.isPresent() && (found.get().isNew() || again) && owners.hasLostOne(found.get())) {
      onEngine.tryRemove();
    }
    if (onEngine.find().isEmpty()) {
      create();
    }
  }

  /** The container of a started task. Fails if it was stopped with an owner. */
  private Container requireStarted() {
    Container container = onEngine.require();
    if (owners.follow(container, onEngine::stop)) {
      Container stopped = onEngine.find().orElse(container);
      recordStatus(stopped);
      throw ExitFailure.ownerStopped(stopped.status(), String.join(" or ", owners.names()));
    }
    return container;
  }

  private void requireWanted() {
    if (ending) {
      throw new IllegalStateException("the task is being stopped");
    }
  }

  @Override
  public CompletableFuture<Void> start() {
    return untilHealthy(() -> startNow(false));
  }

  private CompletableFuture<Void> untilHealthy(Runnable start) {
    return CallOrder.then(runLocked(start), () -> checked ? awaitHealth() : CompletableFuture.completedFuture(null));
  }

  @Override
  public boolean canRestart() {
    return true;
  }

  @Override
  public CompletableFuture<Void> restart() {
    return untilHealthy(() -> {
      requireWanted();
      created = Optional.empty();
      Optional<Container> found = onEngine.find();
      boolean down = found.map(container -> container.hasEnded() || container.isNew()).orElse(true);
      if (down) {
        prepareRestart();
      }
      // On a second start, a tmpfs gets the mode of the mount point that the first one created, so only root could write to it.
      boolean recreate = down && wanted.task().getSpec().getContainer().getMountsList().stream()
          .anyMatch(mount -> mount.getType() == io.swarmd.api.Mount.Type.TMPFS);
      if (recreate) {
        onEngine.tryRemove();
      }
      if (recreate || found.map(Container::isNew).orElse(true)) {
        new ContainerCreation(wanted, devices, payloads, volumes, context, pull).run();
      }
      startNow(down);
    });
  }

  /** Restores what the exit or a reboot has removed. */
  private void prepareRestart() {
    localVolumes.requireAll();
    exitWatch.cancel();
    health.reset();
    readings.stopMeasuring();
    over = false;
    owners.reset();
    context.plugin().ifPresent(plugin -> {
      // An Engine that was killed has not deleted the endpoints of the last run.
      plugin.forget(taskId());
      plugin.add(wanted.task());
    });
    context.files().ifPresent(files -> files.make(taskId(), wanted.mountedFiles()));
    context.preparedFor(wanted).ifPresent(networks -> networks.prepare(wanted.task()));
  }

  /** @param again whether to start a container that has exited */
  private void startNow(boolean again) {
    requireWanted();
    if (!owners.names().isEmpty()) {
      joinOwners(again);
    }
    Container container = created.filter(Container::isNew).orElseGet(onEngine::require);
    created = Optional.empty();
    if (status.isEmpty()) {
      // An earlier run of the daemon prepared the task.
      status = Optional.of(container.status());
      progress.accept(ReasonCode.OTHER, "starting");
    }
    if (container.isNew() || again) {
      engineLosses = context.events().losses();
      new PostgresServers(context.engine()).requireNoTwin(wanted.task(), container.id());
      localVolumes.requireOnlyServer(container);
      context.disks().ifPresent(disks -> disks.beforeStart(wanted.task()));
      data.beforeStart(!again, context.known());
      startedHere = true;
      context.plugin().ifPresent(plugin -> plugin.freePorts(wanted.task()));
      context.files().ifPresent(localVolumes::fill);
      uploads.fill();
      context.preparedFor(wanted).ifPresent(networks -> networks.writeHostname(wanted.task(), container.hostname()));
      try {
        onEngine.start();
      } catch (EngineRefusal refused) {
        if (owners.hasLostOne(container)) {
          throw TemporaryFailure.waitsFor(String.join(" and ", owners.names()) + " to start again");
        }
        if (!refused.isNotFound()) {
          throw context.runtime().explain(refused);
        }
        onEngine.require();
        // A network may have been removed with its last task after this container was created.
        context.networks().makeAgain(wanted.networks());
        onEngine.start();
      }
    }
    Container started = onEngine.require();
    HostsFile.fix(started.inspected());
    if (!started.hasEnded()) {
      connectOrStop(started);
      health.watch(started, health.waitsForFirstSuccess());
    }
    recordStatus(started);
    checked = health.hasCheck(started);
  }

  /** Stops a task if its networks cannot be set up, because others could not reach it. */
  private void connectOrStop(Container started) {
    try {
      context.connect(wanted, started);
    } catch (TemporaryFailure away) {
      throw away;
    } catch (RuntimeException failure) {
      onEngine.stop();
      throw failure;
    }
  }

  private void recordStatus(Container container) {
    status = Optional.of(container.status().toBuilder().addAllAnonymousVolumes(localVolumes.keepAnonymous(container)).build());
    if (container.hasEnded()) {
      over = true;
      readings.stopMeasuring();
      // A restart writes the secrets and configs again.
      context.files().ifPresent(files -> files.delete(taskId()));
    } else {
      readings.update(container);
    }
  }

  private CompletableFuture<Void> awaitHealth() {
    return context.events().until(taskId(), () -> {
      Container container = requireStarted();
      if (health.isBeingChecked(container) && !container.hasEnded()) {
        return false;
      }
      if (health.waitsForFirstSuccess() && container.isUnhealthy() && !container.hasEnded()) {
        // The Engine goes on checking, and reports the first success.
        progress.accept(ReasonCode.NOT_HEALTHY_YET, "its health check is failing" + container.lastProbeSuffix());
        return false;
      }
      if (health.hasCheck(container)) {
        requireHealthy(container);
      }
      return true;
    });
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    return context.events().until(taskId(), () -> {
      int losses = context.events().losses();
      Container container = requireStarted();
      if (!container.hasEnded() && !health.isUnhealthy(container)) {
        engineLosses = losses;
        watchExit(container);
        health.watch(container, false);
        if (container.awaitsCheckAfterPause()) {
          // No event follows if its checks fail from now on, as its status stays the same.
          context.events().wakeUpSoon(taskId());
        }
        recordStatus(container);
        requireSocket(container);
        reconnect(container);
        return false;
      }
      if (!container.hasEnded()) {
        exitWatch.unhealthy();
      }
      try {
        requireHealthy(container);
      } catch (ExitFailure exit) {
        boolean wasSignaled = exit.code() == ReasonCode.TASK_EXITED && EngineShutdown.mayCause(exit.status().getExitCode());
        throw wasSignaled && mayHaveStoppedWithEngine(container) ? ExitFailure.engineStopped(exit.status()) : exit;
      }
      if (stoppedWithEngine(container)) {
        throw ExitFailure.engineStopped(container.status());
      }
      return true;
    });
  }

  @Override
  public boolean detectsShutdown() {
    return !context.probing();
  }

  @Override
  public boolean canCheckRunning() {
    return true;
  }

  @Override
  public CompletableFuture<Boolean> checkRunning() {
    return CompletableFuture.supplyAsync(onEngine::require, context.threads())
        .thenApply(now -> !now.hasEnded() && !health.isUnhealthy(now));
  }

  /** Jobs and one-off tasks are expected to exit, so an early report would only add a write. */
  private void watchExit(Container running) {
    if (!over && !wanted.task().hasJobIteration() && !OneOff.is(wanted.task())) {
      exitWatch.watch(running);
    }
  }

  /** Podman's containers do not depend on its API service. */
  private boolean stoppedWithEngine(Container exited) {
    return !context.probing()
        && EngineShutdown.hasStopped(exited, context.engine(), () -> context.events().losses() != engineLosses);
  }

  /** The task has failed in any case, so its replacement must not wait until the Engine is back. */
  private boolean mayHaveStoppedWithEngine(Container exited) {
    try {
      return stoppedWithEngine(exited);
    } catch (TemporaryFailure unavailable) {
      return true;
    }
  }

  /** Fails a task whose mounted Docker socket no longer answers and never will, so that it is replaced. */
  private void requireSocket(Container running) {
    if (!startedHere && context.socket().filter(socket -> socket.isStaleIn(running.inspected())).isPresent()) {
      onEngine.stop();
      Container stopped = onEngine.find().orElse(running);
      recordStatus(stopped);
      throw new ExitFailure(stopped.status(),
          "the Docker socket it mounts no longer works: it belonged to an earlier run of swarmd");
    }
  }

  /** Sets up the networks again after a restart of the agent. A failure does not stop the running task; the call is repeated. */
  private void reconnect(Container running) {
    try {
      context.connect(wanted, running);
    } catch (RuntimeException failure) {
      throw new TemporaryFailure("network not ready: " + failure.getMessage(), failure);
    }
  }

  /** Fails if the container ended with an error or is unhealthy; an unhealthy container is stopped. */
  private void requireHealthy(Container container) {
    if (health.isUnhealthy(container) && !container.hasEnded()) {
      onEngine.stop();
      Container stopped = onEngine.find().orElse(container);
      recordStatus(stopped);
      throw health.failure(container, stopped);
    }
    recordStatus(container);
    if (container.hasEnded()) {
      container.requireGoodEnd();
    }
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    ending = true;
    owners.cancel();
    exitWatch.cancel();
    over = true;
    pull.cancel();
    uploads.cancel();
    return data.whileStopping(runLocked(() -> onEngine.findOwn().ifPresent(container -> {
      if (container.hasEnded()) {
        recordStatus(container);
      } else {
        stopAndReportExit(container);
        onEngine.find().ifPresent(this::recordStatus);
      }
    })));
  }

  /**
   * The Engine takes about as long to clean up as to start the next container, which need not wait for that. In a local network,
   * it may need this container's address.
   */
  private void stopAndReportExit(Container running) {
    boolean mayOverlap = running.isGoneWithFirstProcess() && wanted.task().getVolumeClaimsCount() == 0
        && wanted.networks().stream().allMatch(network -> network.isCarried() || network.predefined());
    Optional<CompletableFuture<Void>> exit = mayOverlap ? ContainerExitWatch.exitOf(running) : Optional.empty();
    exit.ifPresent(watched -> watched.thenRun(() -> progress.accept(ReasonCode.CLEANING_UP, "")));
    try {
      onEngine.stop();
    } finally {
      exit.ifPresent(watched -> watched.cancel(false));
    }
  }

  @Override
  public CompletableFuture<Void> remove() {
    return shutdown().handle((nothing, ignored) -> (Void) null)
        .thenCompose(nothing -> runLocked(this::removeNow))
        .whenComplete((nothing, failure) -> context.known().remove(taskId()));
  }

  private void removeNow() {
    if (onEngine.findOwn().isPresent()) {
      context.remove(wanted.name());
    }
    context.files().ifPresent(files -> files.delete(taskId()));
    context.networks().release(taskId(), wanted.networks());
    context.plugin().ifPresent(plugin -> plugin.forget(taskId()));
  }

  @Override
  public Optional<ContainerStatus> containerStatus() {
    return status;
  }

  @Override
  public Optional<PortStatus> portStatus() {
    return readings.ports();
  }

  @Override
  public Optional<TaskLogs> logs() {
    return Optional.of(new ContainerLogs(wanted.name(), taskId(), context));
  }

  @Override
  public Optional<TaskDisk> disk() {
    return Optional.of(new ContainerDisk(wanted.name(), taskId(), context));
  }

  @Override
  public Optional<TaskAccess> access() {
    return Optional.of(new ContainerAccess(context.engine(), () -> onEngine.require().inspected()));
  }

  @Override
  public boolean isMeasured() {
    return true;
  }

  @Override
  public Optional<TaskCounters> counters() {
    return readings.counters();
  }

  @Override
  public Optional<Instant> startedAt() {
    return readings.startedAt();
  }

  @Override
  public void close() {
    owners.cancel();
    over = true;
    exitWatch.cancel();
    pull.cancel();
    uploads.cancel();
  }
}
