package io.swarmd.agent.process;

import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.agent.health.HealthCheck;
import io.swarmd.agent.health.HealthWatch;
import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.agent.output.CapturedLogs;
import io.swarmd.agent.output.OutputCapture;
import io.swarmd.agent.system.FileWrites;
import io.swarmd.agent.system.KernelLog;
import io.swarmd.agent.system.ProcessExits;
import io.swarmd.agent.usage.ProcessMeters;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.service.ServiceOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Controls a task that runs as a process. Long operations run on the executor's threads. A lock keeps start and shutdown apart,
 * so that a start which comes after a shutdown fails.
 */
final class ProcessController implements TaskController {

  private final Task task;
  private final ProcessSpec spec;
  private final TaskDirectory directory;
  private final PayloadTemplates payloads;
  private final VolumeBinds volumes;
  private final ProcessExecutorContext context;
  private final OutputCapture output;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Optional<Process> supervisor = Optional.empty();
  private volatile Optional<ContainerStatus> status = Optional.empty();
  private volatile BiConsumer<ReasonCode, String> progress = (_, _) -> { };
  private volatile Consumer<Boolean> serving = _ -> { };
  private volatile boolean ending;
  private volatile boolean ended;
  private volatile boolean closed;
  private volatile Optional<HealthWatch> health = Optional.empty();
  private volatile Optional<ProcessNetwork> network = Optional.empty();
  private volatile Optional<ProcessMeters.Meter> meter = Optional.empty();

  /** @param payloads the contents of the task's secrets and configs */
  ProcessController(ProcessSpec spec, TaskDirectory directory, PayloadTemplates payloads, VolumeBinds volumes,
      ProcessExecutorContext context) {
    this.task = spec.task();
    this.spec = spec;
    this.directory = directory;
    this.payloads = payloads;
    this.volumes = volumes;
    this.context = context;
    this.output = directory.output();
  }

  /** An operation that may block and fail. */
  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private CompletableFuture<Void> runLocked(Work work) {
    return CompletableFuture.runAsync(() -> {
      lock.lock();
      try {
        work.run();
      } catch (IOException failure) {
        throw new IllegalStateException(ProcessLaunch.message(failure), failure);
      } catch (InterruptedException interrupted) {
        throw new IllegalStateException("interrupted", interrupted);
      } finally {
        lock.unlock();
      }
    }, context.blocking());
  }

  @Override
  public void onProgress(BiConsumer<ReasonCode, String> listener) {
    progress = listener;
  }

  @Override
  public void onServing(Consumer<Boolean> listener) {
    serving = listener;
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return runLocked(() -> {
      if (!directory.isStarted()) {
        launch().write();
      }
    });
  }

  @Override
  public CompletableFuture<Void> start() {
    return runLocked(this::begin).thenCompose(begun -> untilHealthy());
  }

  @Override
  public boolean canRestart() {
    return true;
  }

  @Override
  public boolean canCheckRunning() {
    return true;
  }

  @Override
  public CompletableFuture<Boolean> checkRunning() {
    return CompletableFuture.supplyAsync(() -> !isOver() && health.flatMap(HealthWatch::unhealthyReason).isEmpty(),
        context.blocking());
  }

  @Override
  public CompletableFuture<Void> restart() {
    return runLocked(() -> {
      if (!ending && (isOver() || directory.process().isEmpty())) {
        forgetRun();
      }
      begin();
    }).thenCompose(_ -> untilHealthy());
  }

  /** Keeps only the output. The network was released when the process exited. */
  private void forgetRun() throws IOException {
    health.ifPresent(HealthWatch::cancel);
    health = Optional.empty();
    context.cgroups().delete(task.getId());
    directory.forgetRun();
    network = Optional.empty();
    meter = Optional.empty();
    ended = false;
  }

  private void begin() throws IOException, InterruptedException {
    if (ending) {
      throw new IllegalStateException("the task is being stopped");
    }
    if (!directory.isStarted()) {
      launch().write();
      spec.files().stage(task, payloads);
      supervisor = launch().start();
    }
    new ProcessStopper(directory, context.bootId()).awaitStart(
        () -> !ending && supervisor.filter(Process::isAlive).isPresent());
    recordProcess();
    watchHealth(ServiceOption.WAIT_FOR_HEALTH.isOn(task.getServiceAnnotations()));
  }

  /** Opens the task's network, also if an earlier agent started the task. Call this while holding the lock. */
  private ProcessLaunch launch() {
    connect();
    return new ProcessLaunch(task.getId(), spec, directory, context, new ProcessNetworkSetup(network), volumes);
  }

  private void connect() {
    if (network.isEmpty()) {
      network = context.networks().filter(networks -> networks.isNeededBy(task)).flatMap(this::open);
    }
  }

  private Optional<ProcessNetwork> open(TaskNetworks networks) {
    if (ProcessNetworkSetup.usesMachineNetwork(directory)) {
      // This task has no network of its own, so others need not wait for it.
      networks.release(task.getId());
      return Optional.empty();
    }
    return Optional.of(networks.open(task));
  }

  private void recordProcess() {
    status = directory.process().map(process -> ContainerStatus.newBuilder().setPid((int) process.pid()).build());
  }

  /** Starts the health probes, once. Call this while holding the lock. */
  private void watchHealth(boolean waitsForFirstSuccess) throws IOException {
    if (spec.health().isEmpty() || health.isPresent() || directory.process().isEmpty() || isOver()) {
      return;
    }
    HealthCheck check = spec.health().get();
    launch().writeProbe(check, directory.process().get());
    HealthWatch watch = new HealthWatch(check, directory.probe(), () -> ending || closed || isOver());
    if (waitsForFirstSuccess) {
      watch.waitForFirstSuccess(text -> progress.accept(ReasonCode.NOT_HEALTHY_YET, text));
    }
    health = Optional.of(watch);
    context.blocking().execute(watch::run);
  }

  /** Completes when the first health probe succeeds or the task is over. */
  private CompletableFuture<Void> untilHealthy() {
    if (health.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> givenUp = health.get().unhealthy().thenCompose(verdict ->
        endProcess(spec.grace()).thenCompose(ended -> CompletableFuture.failedFuture(failure(verdict))));
    return CompletableFuture.anyOf(health.get().healthy(), givenUp).thenApply(done -> null);
  }

  private ExitFailure failure(String verdict) {
    ContainerStatus process = status.orElse(ContainerStatus.getDefaultInstance());
    return ExitFailure.unhealthy(process, verdict);
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    runLocked(() -> {
      if (!isOver()) {
        reconnect();
      }
      watchHealth(false);
    }).whenCompleteAsync((watched, failure) -> {
      if (failure == null) {
        await(end);
      } else {
        end.completeExceptionally(failure);
      }
    }, context.blocking());
    return end;
  }

  /** Opens the network again after a restart of the agent. A failure does not stop the running task; the call is repeated. */
  private void reconnect() {
    try {
      connect();
    } catch (RuntimeException failure) {
      throw new TemporaryFailure("network not ready: " + failure.getMessage(), failure);
    }
  }

  private void await(CompletableFuture<Void> end) {
    health.ifPresent(watch -> watch.unhealthy().thenCompose(verdict -> {
      serving.accept(false);
      return endProcess(spec.grace());
    }));
    new ProcessWatch().until(end);
  }

  private ExitFailure exitFailure(ContainerStatus process) {
    return context.cgroups().ranOutOfMemory(task.getId())
        ? ExitFailure.outOfMemory(process, KernelLog.reachedLimit(task.getId(), spec.limits().getMemoryBytes()))
        : new ExitFailure(process);
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    return end(spec.grace());
  }

  private CompletableFuture<Void> end(Duration grace) {
    ending = true;
    return endProcess(grace);
  }

  private CompletableFuture<Void> endProcess(Duration grace) {
    return runLocked(() -> {
      new ProcessStopper(directory, context.bootId()).stop(spec.stopSignal(), grace);
      ended = true;
      output.take(true);
      recordProcess();
      directory.exitCode().ifPresent(code -> status = Optional.of(
          status.orElse(ContainerStatus.getDefaultInstance()).toBuilder().setExitCode(code).build()));
    });
  }

  @Override
  public CompletableFuture<Void> remove() {
    return end(spec.grace()).thenCompose(nothing -> runLocked(() -> {
      context.cgroups().delete(task.getId());
      PrivateFiles.unstage(task.getId());
      output.close();
      directory.delete();
    }));
  }

  @Override
  public Optional<TaskLogs> logs() {
    return Optional.of(new CapturedLogs(output, this::isOver, context.blocking()));
  }

  @Override
  public Optional<TaskAccess> access() {
    return Optional.of(new ProcessAccess(spec, directory, context));
  }

  @Override
  public boolean isMeasured() {
    return true;
  }

  /** It goes by the task's directory, so it also measures a process that an earlier agent started. */
  @Override
  public Optional<TaskCounters> counters() {
    if (ended || closed) {
      return Optional.empty();
    }
    if (meter.isEmpty()) {
      meter = directory.process().filter(process -> !directory.isOfEarlierBoot(context.bootId()))
          .map(process -> context.meters().of(Path.of(Cgroups.PARENT, task.getId()), process.pid(), process.startTicks(),
              !ProcessNetworkSetup.usesMachineNetwork(directory)));
    }
    return meter.flatMap(ProcessMeters.Meter::read);
  }

  @Override
  public Optional<Instant> startedAt() {
    try {
      return Optional.of(Files.getLastModifiedTime(directory.pid()).toInstant());
    } catch (IOException notStarted) {
      return Optional.empty();
    }
  }

  private boolean isOver() {
    return ended || directory.isStarted() && new ProcessStopper(directory, context.bootId()).isFinished();
  }

  @Override
  public void close() {
    closed = true;
    output.close();
  }

  @Override
  public Optional<ContainerStatus> containerStatus() {
    return status;
  }

  @Override
  public Optional<PortStatus> portStatus() {
    if (network.isPresent()) {
      return network.map(ProcessNetwork::ports).filter(ports -> ports.getPortsCount() > 0);
    }
    List<PortConfig> ports = task.getEndpoint().getPortsList().stream()
        .filter(port -> port.getPublishMode() == PortConfig.PublishMode.HOST)
        .map(port -> port.toBuilder().setPublishedPort(port.getTargetPort()).build())
        .toList();
    return ports.isEmpty() ? Optional.empty() : Optional.of(PortStatus.newBuilder().addAllPorts(ports).build());
  }

  /**
   * Waits for the end of a process, started by this agent or adopted, and copies its output meanwhile. The end of a process
   * started by this agent is noticed at once, that of an adopted one within a quarter of a second. A quiet one needs no timer.
   */
  private final class ProcessWatch {

    /** Reported when the exit code is not known; Docker Engines report the same for containers they lost. */
    static final int UNKNOWN_EXIT_CODE = 255;

    private static final long POLL_MILLIS = 250;

    private final ProcessStopper end = new ProcessStopper(directory, context.bootId());
    private final Optional<Process> supervisor = ProcessController.this.supervisor;
    private final CompletableFuture<Process> supervisorExit = supervisor.map(Process::onExit).orElseGet(CompletableFuture::new);

    /** Completes the future when the process ends. Returns early if the future is completed or cancelled elsewhere. */
    void until(CompletableFuture<Void> ended) {
      try {
        end.awaitStart();
        awaitExit(ended);
        if (!ended.isDone()) {
          ProcessStopper.waitUntil(() -> directory.exitCode().isPresent(), ProcessStopper.RECORD_TIMEOUT);
          output.take(true);
          complete(ended);
        }
      } catch (IOException | InterruptedException | RuntimeException failure) {
        ended.completeExceptionally(failure);
      }
    }

    /** The check reads several files, so it is skipped while the kernel knows that the process runs. */
    private void awaitExit(CompletableFuture<Void> ended) throws InterruptedException {
      CompletableFuture<Void> exit = directory.process().flatMap(process -> ProcessExits.watch(process.pid()))
          .orElseGet(() -> CompletableFuture.completedFuture(null));
      try {
        // The first check follows the watch, in case the pid belongs to another process by now.
        boolean isFinished = end.isFinished();
        while (!ended.isDone() && !isFinished) {
          boolean isFlowing = output.takeAny();
          if (isFlowing || exit.isDone() || !awaitOutput(ended, exit)) {
            pause();
          }
          isFinished = (exit.isDone() || supervisor.filter(shell -> !shell.isAlive()).isPresent()) && end.isFinished();
        }
      } finally {
        exit.cancel(false);
      }
    }

    /** Blocks until the process writes or ends. Returns false at once if that cannot be watched. */
    private boolean awaitOutput(CompletableFuture<Void> ended, CompletableFuture<Void> exit) throws InterruptedException {
      Optional<CompletableFuture<Void>> written = FileWrites.watch(directory.path());
      if (written.isEmpty() || supervisorExit.isDone() || output.takeAny()) {
        return false;
      }
      try {
        CompletableFuture.anyOf(written.get(), ended, exit, supervisorExit).get();
      } catch (ExecutionException | CancellationException endedElsewhere) {
        // The caller checks that.
      }
      return true;
    }

    private void pause() throws InterruptedException {
      // All tasks poll at the same moments, so that the processor wakes once for them.
      long millis = POLL_MILLIS - Math.floorMod(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), POLL_MILLIS);
      if (supervisor.isPresent() && supervisor.get().isAlive()) {
        supervisor.get().waitFor(millis, TimeUnit.MILLISECONDS);
      } else {
        Thread.sleep(millis);
      }
    }

    private void complete(CompletableFuture<Void> ended) {
      ContainerStatus.Builder status = ContainerStatus.newBuilder();
      directory.process().ifPresent(process -> status.setPid((int) process.pid()));
      OptionalInt code = directory.exitCode();
      Optional<String> verdict = health.flatMap(HealthWatch::unhealthyReason);
      if (code.isEmpty()) {
        ended.completeExceptionally(new ExitFailure(
            status.setExitCode(UNKNOWN_EXIT_CODE).build(), "the process is gone and its exit code is not known"));
      } else if (verdict.isPresent()) {
        ended.completeExceptionally(ExitFailure.unhealthy(status.setExitCode(code.getAsInt()).build(), verdict.get()));
      } else if (code.getAsInt() != 0) {
        ended.completeExceptionally(exitFailure(status.setExitCode(code.getAsInt()).build()));
      } else {
        ended.complete(null);
      }
    }
  }
}
