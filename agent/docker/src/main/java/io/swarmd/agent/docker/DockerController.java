package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.device.EngineDevices;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.move.IncomingVolumes;
import io.swarmd.agent.docker.move.PostgresServers;
import io.swarmd.agent.docker.request.HostPorts;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.exec.CallOrder;
import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDisk;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.agent.health.HealthWatch;
import io.swarmd.agent.usage.ContainerMeter;
import io.swarmd.agent.usage.KernelFiles;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.service.ServiceOption;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls a task that runs as a container (dispatch sheet, 5.6). Long operations run on threads of the executor. A lock keeps
 * preparing, starting and stopping apart, so that a start that comes after a shutdown does nothing. Waiting for health or for the
 * end needs no thread.
 */
final class DockerController implements TaskController {

  private static final Logger log = LoggerFactory.getLogger(DockerController.class);

  private final TaskContainer wanted;
  private final EngineDevices devices;
  private final PayloadTemplates payloads;
  private final Function<String, MountedVolume> volumes;
  private final DockerExecutorContext context;
  private final ImagePull pull;
  private final IncomingVolumes incoming;
  private final OwnerWatch owners;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Optional<ContainerStatus> status = Optional.empty();
  /** The container as it was created, until the first attempt to start it. */
  private volatile Optional<Container> created = Optional.empty();
  private volatile Optional<PortStatus> ports = Optional.empty();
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
  private volatile Optional<ContainerMeter> meter = Optional.empty();
  private volatile Optional<Instant> startedAt = Optional.empty();
  /** The health check, where the Engine does not run it. */
  private volatile Optional<HealthWatch> health = Optional.empty();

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
    this.incoming = new IncomingVolumes(wanted.task(), context.moves());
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

  private Optional<Container> find() {
    return Container.find(context.engine(), wanted.name());
  }

  /** @throws IllegalStateException if the container no longer exists */
  private Container require() {
    return find().filter(found -> found.isOfTask(taskId()))
        .orElseThrow(() -> new IllegalStateException("container " + wanted.name() + " was removed"));
  }

  @Override
  public void update(Task task) {
    incoming.update(task);
  }

  @Override
  public void onProgress(BiConsumer<ReasonCode, String> listener) {
    progress = listener;
    pull.onProgress(text -> listener.accept(ReasonCode.OTHER, text));
    incoming.onProgress(text -> listener.accept(ReasonCode.OTHER, text));
  }

  @Override
  public void onServing(Consumer<Boolean> listener) {
    serving = listener;
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return runLocked(() -> {
      requireWanted();
      // The container is made after the copy. If it exists, it may have run, and its volumes must stay as they are.
      if (incoming.isWanted() && find().isEmpty()) {
        // A task whose image is missing fails before its data has gone all the way.
        pull.await();
        incoming.copy();
      }
      incoming.beforeCreation();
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
  }

  /** Creates the container of a task with shared namespaces, unless it has one for the current owners. */
  private void joinOwners(boolean again) {
    find().filter(found -> found.isOfTask(taskId()) && (found.isNew() || again) && owners.hasLostOne(found))
        .ifPresent(_ -> context.engine().tryRemove(client -> client.removeContainerCmd(wanted.name()).exec()));
    if (find().isEmpty()) {
      create();
    }
  }

  /** The container of a started task. Fails if it was stopped with an owner. */
  private Container requireStarted() {
    Container container = require();
    if (owners.follow(container, this::stop)) {
      Container stopped = find().orElse(container);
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
      Optional<Container> found = find();
      boolean down = found.map(container -> container.hasEnded() || container.isNew()).orElse(true);
      if (down) {
        prepareRestart();
      }
      // On a second start, a tmpfs gets the mode of the mount point that the first one created, so only root could write to it.
      boolean recreate = down && wanted.task().getSpec().getContainer().getMountsList().stream()
          .anyMatch(mount -> mount.getType() == io.swarmd.api.Mount.Type.TMPFS);
      if (recreate) {
        context.engine().tryRemove(client -> client.removeContainerCmd(wanted.name()).exec());
      }
      if (recreate || found.map(Container::isNew).orElse(true)) {
        new ContainerCreation(wanted, devices, payloads, volumes, context, pull).run();
      }
      startNow(down);
    });
  }

  /** Restores what the exit or a reboot has removed. */
  private void prepareRestart() {
    requireVolumes();
    exitWatch.cancel();
    health.ifPresent(HealthWatch::cancel);
    health = Optional.empty();
    meter = Optional.empty();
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

  /** The Engine would create a missing volume, and the task would start without its data. */
  private void requireVolumes() {
    for (var mount : wanted.task().getSpec().getContainer().getMountsList()) {
      String name = mount.getSource();
      if (mount.getType() == io.swarmd.api.Mount.Type.VOLUME && !name.isEmpty()
          && EngineRefusal.ifFound(() -> inspectVolume(name)).isEmpty()) {
        throw new IllegalStateException("volume " + name + " no longer exists on this node");
      }
    }
  }

  private JsonNode inspectVolume(String name) {
    return context.engine().json("/volumes/" + URLEncoder.encode(name, StandardCharsets.UTF_8));
  }

  /** @param again whether to start a container that has exited */
  private void startNow(boolean again) {
    requireWanted();
    if (!owners.names().isEmpty()) {
      joinOwners(again);
    }
    Container container = created.filter(Container::isNew).orElseGet(this::require);
    created = Optional.empty();
    if (status.isEmpty()) {
      // An earlier run of the daemon prepared the task.
      status = Optional.of(container.status());
      progress.accept(ReasonCode.OTHER, "starting");
    }
    if (container.isNew() || again) {
      engineLosses = context.events().losses();
      new PostgresServers(context.engine()).requireNoTwin(wanted.task(), container.id());
      context.disks().ifPresent(disks -> disks.beforeStart(wanted.task()));
      incoming.beforeStart(!again, context.known());
      startedHere = true;
      context.plugin().ifPresent(plugin -> plugin.freePorts(wanted.task()));
      context.files().ifPresent(this::fill);
      context.preparedFor(wanted).ifPresent(networks -> networks.writeHostname(wanted.task(), container.hostname()));
      try {
        startContainer();
      } catch (EngineRefusal refused) {
        if (owners.hasLostOne(container)) {
          throw TemporaryFailure.waitsFor(String.join(" and ", owners.names()) + " to start again");
        }
        if (!refused.isNotFound()) {
          throw context.runtime().explain(refused);
        }
        require();
        // A network may have been removed with its last task after this container was created.
        context.networks().makeAgain(wanted.networks());
        startContainer();
      }
    }
    Container started = require();
    HostsFile.fix(started.inspected());
    if (!started.hasEnded()) {
      connectOrStop(started);
      watchHealth(started, waitsForHealth());
    }
    recordStatus(started);
    checked = started.isChecked() || health.isPresent();
  }

  private void fill(TaskFiles files) {
    files.fill(taskId(), wanted.mountedFiles(), PackedFiles.targets(wanted.task().getServiceAnnotations()), payloads);
    wanted.files().forEach(file -> wanted.volumeFilledBy(file).ifPresent(name -> {
      JsonNode volume = inspectVolume(name);
      if (!volume.path("Driver").asText().equals("local") || volume.path("Options").has("device")) {
        throw new IllegalArgumentException("volume " + name + " cannot be filled, as it is not on this node's own disk");
      }
      files.fillVolume(Path.of(volume.path("Mountpoint").asText()), file, payloads);
    }));
  }

  /** Stops a task if its networks cannot be set up, because others could not reach it. */
  private void connectOrStop(Container started) {
    try {
      context.connect(wanted, started);
    } catch (TemporaryFailure away) {
      throw away;
    } catch (RuntimeException failure) {
      stop();
      throw failure;
    }
  }

  private void startContainer() {
    try {
      context.engine().ask(client -> client.startContainerCmd(wanted.name()).exec());
      context.runtime().started();
    } catch (EngineRefusal refused) {
      if (!refused.isNotModified()) {
        throw refused;
      }
    }
  }

  private void recordStatus(Container container) {
    status = Optional.of(container.status());
    if (container.hasEnded()) {
      over = true;
      meter = Optional.empty();
      // A restart writes the secrets and configs again.
      context.files().ifPresent(files -> files.delete(taskId()));
    } else {
      measure(container);
      PortStatus actual = context.preparedFor(wanted).map(networks -> networks.ports(wanted.task()))
          .orElseGet(() -> HostPorts.actual(wanted.task().getEndpoint().getPortsList(), container.boundPorts()));
      ports = actual.getPortsCount() == 0 ? Optional.empty() : Optional.of(actual);
    }
  }

  private void measure(Container container) {
    if (meter.isEmpty() && !container.isNew()) {
      startedAt = container.startedAt();
      meter = Optional.of(
          new ContainerMeter(KernelFiles.OF_MACHINE, container.id(), container.status().getPid(), container.hasOwnNetwork()));
    }
  }

  /** Begins to run the health check if the Engine does not. */
  private void watchHealth(Container running, boolean waitsForFirstSuccess) {
    if (!context.probing() || health.isPresent()) {
      return;
    }
    health = ContainerProbe.check(context.engine(), wanted.task().getSpec().getContainer().getHealthcheck(),
        running.inspected().getImageId()).map(check -> {
          HealthWatch watch = new HealthWatch(
              check, new ContainerProbe(new ContainerAccess(context.engine(), running::inspected), check.command()), () -> over);
          if (waitsForFirstSuccess) {
            watch.waitForFirstSuccess(text -> progress.accept(ReasonCode.NOT_HEALTHY_YET, text));
          }
          watch.healthy().thenRun(() -> context.events().wakeUp(taskId()));
          watch.unhealthy().thenRun(() -> context.events().wakeUp(taskId()));
          context.threads().execute(watch::run);
          return watch;
        });
  }

  private boolean waitsForHealth() {
    return ServiceOption.WAIT_FOR_HEALTH.isOn(wanted.task().getServiceAnnotations());
  }

  private boolean isBeingChecked(Container container) {
    return health.map(watch -> !watch.healthy().isDone() && !watch.unhealthy().isDone()).orElseGet(container::isBeingChecked);
  }

  private boolean isUnhealthy(Container container) {
    return health.flatMap(HealthWatch::unhealthyReason).isPresent() || container.isUnhealthy();
  }

  private CompletableFuture<Void> awaitHealth() {
    return context.events().until(taskId(), () -> {
      Container container = requireStarted();
      if (isBeingChecked(container) && !container.hasEnded()) {
        return false;
      }
      if (waitsForHealth() && container.isUnhealthy() && !container.hasEnded()) {
        // The Engine goes on checking, and reports the first success.
        progress.accept(ReasonCode.NOT_HEALTHY_YET, "its health check is failing" + container.lastProbeSuffix());
        return false;
      }
      if (container.isChecked() || health.isPresent()) {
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
      if (!container.hasEnded() && !isUnhealthy(container)) {
        engineLosses = losses;
        watchExit(container);
        watchHealth(container, false);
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
    return CompletableFuture.supplyAsync(this::require, context.threads()).thenApply(now -> !now.hasEnded() && !isUnhealthy(now));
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
      stop();
      Container stopped = find().orElse(running);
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
    if (isUnhealthy(container) && !container.hasEnded()) {
      stop();
      Container stopped = find().orElse(container);
      recordStatus(stopped);
      throw health.flatMap(HealthWatch::unhealthyReason).map(verdict -> ExitFailure.unhealthy(stopped.status(), verdict))
          .orElseGet(() -> container.unhealthyEnd(stopped));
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
    incoming.cancel();
    return incoming.whileStopping(runLocked(() -> find().filter(found -> found.isOfTask(taskId())).ifPresent(container -> {
      if (container.hasEnded()) {
        recordStatus(container);
      } else {
        stopAndReportExit(container);
        find().ifPresent(this::recordStatus);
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
      stop();
    } finally {
      exit.ifPresent(watched -> watched.cancel(false));
    }
  }

  private void stop() {
    try {
      context.engine().ask(client ->
          client.stopContainerCmd(wanted.name()).withTimeout(wanted.graceSeconds()).exec());
    } catch (EngineRefusal refused) {
      if (!refused.isNotFound() && !refused.isNotModified()) {
        throw refused;
      }
    }
  }

  @Override
  public CompletableFuture<Void> remove() {
    return shutdown().handle((nothing, ignored) -> (Void) null)
        .thenCompose(nothing -> runLocked(this::removeNow))
        .whenComplete((nothing, failure) -> context.known().remove(taskId()));
  }

  private void removeNow() {
    if (find().filter(found -> found.isOfTask(taskId())).isPresent()) {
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
    return ports;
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
    return Optional.of(new ContainerAccess(context.engine(), () -> require().inspected()));
  }

  @Override
  public boolean isMeasured() {
    return true;
  }

  @Override
  public Optional<TaskCounters> counters() {
    return meter.flatMap(ContainerMeter::read);
  }

  @Override
  public Optional<Instant> startedAt() {
    return startedAt;
  }

  @Override
  public void close() {
    owners.cancel();
    over = true;
    exitWatch.cancel();
    pull.cancel();
    incoming.cancel();
  }

  /**
   * The {@code /etc/hosts} of a container, which maps its name to its address. Engines from version 28 write the IPv4 addresses
   * of our network driver as IPv4-mapped IPv6 addresses, which many programs do not recognize as their own.
   */
  static final class HostsFile {

    private static final String MAPPED = "(?m)^::ffff:(?=\\d+\\.)";

    private HostsFile() {}

    /** Rewrites the addresses as plain IPv4. The file is changed in place, because the container has it mounted. */
    static void fix(InspectContainerResponse container) {
      String path = container.getHostsPath();
      if (path == null || path.isEmpty() || !Files.isWritable(Path.of(path))) {
        return;
      }
      try {
        String text = Files.readString(Path.of(path));
        String mended = text.replaceAll(MAPPED, "");
        if (!mended.equals(text)) {
          // The text is shorter, so it needs no new block, which a full disk would refuse after a truncation.
          byte[] bytes = mended.getBytes(StandardCharsets.UTF_8);
          try (RandomAccessFile file = new RandomAccessFile(path, "rw")) {
            file.write(bytes);
            file.setLength(bytes.length);
          }
        }
      } catch (IOException unwritten) {
        log.warn("container {} may not find its own address: {}", container.getId(), unwritten.getMessage());
      }
    }
  }
}
