package io.swarmd.simulation.machine;

import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.rollout.ErrorCounters;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A task on a machine. All its controllers share this object. */
public final class SimulatedTask implements TaskController {

  /** The error of a task that ended when its machine lost power. */
  public static final String ENDED_WITH_MACHINE = "the task does not run here any more";

  private enum Phase { NEW, PREPARED, RUNNING, ENDED }

  private final SimulatedMachine machine;
  private final Task task;
  private final boolean broken;
  private final boolean ofJob;
  private CompletableFuture<Integer> end = new CompletableFuture<>();
  /** With the current claims. */
  private Task latest;
  private Phase phase = Phase.NEW;
  private boolean restarted;
  private int runs;
  /** Operations in progress. A repeated call waits for them and does not start a new one. */
  private Optional<CompletableFuture<Void>> preparing = Optional.empty();
  private Optional<CompletableFuture<Void>> starting = Optional.empty();
  private Optional<CompletableFuture<Void>> stopping = Optional.empty();

  SimulatedTask(SimulatedMachine machine, Task task) {
    this.machine = machine;
    this.task = task;
    this.latest = task;
    this.broken = task.getSpec().getContainer().getImage().endsWith(":broken");
    this.ofJob = task.hasJobIteration();
  }

  String id() {
    return task.getId();
  }

  boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  boolean writes(String volume) {
    return isRunning() && VolumeWriter.of(task).stream().anyMatch(writer -> writer.sources().contains(volume));
  }

  boolean runsWith(String volume) {
    return isRunning() && machine.data().volumesOf(task).contains(volume);
  }

  @Override
  public void update(Task changed) {
    latest = changed;
  }

  /** Runs a check of the task's volumes. Returns false if it has failed the operation. */
  private boolean passes(Consumer<Task> check, CompletableFuture<Void> operation) {
    try {
      check.accept(machine.claimsFilter().apply(latest));
      return true;
    } catch (RuntimeException refused) {
      operation.completeExceptionally(refused);
      return false;
    }
  }

  void losePower() {
    preparing = Optional.empty();
    starting = Optional.empty();
    stopping = Optional.empty();
    if (phase == Phase.RUNNING) {
      phase = Phase.ENDED;
      machine.ended(task);
    }
  }

  @Override
  public CompletableFuture<Void> prepare() {
    if (phase != Phase.NEW) {
      return done();
    }
    if (machine.chance(machine.behavior().failTransiently())) {
      return CompletableFuture.failedFuture(new TemporaryFailure("the registry does not answer"));
    }
    if (!machine.fetchImage(task)) {
      return CompletableFuture.failedFuture(new TemporaryFailure("no node has the image"));
    }
    if (preparing.isEmpty()) {
      CompletableFuture<Void> prepared = new CompletableFuture<>();
      preparing = Optional.of(prepared);
      machine.runLater(machine.behavior().prepare(), () -> finishPreparing(prepared));
    }
    return preparing.get().copy();
  }

  private void finishPreparing(CompletableFuture<Void> prepared) {
    if (preparing.filter(prepared::equals).isEmpty()) {
      return;
    }
    preparing = Optional.empty();
    if (machine.chance(machine.behavior().reject())) {
      prepared.completeExceptionally(new IllegalStateException("no such image"));
    } else if (phase != Phase.NEW || passes(machine.data()::create, prepared)) {
      phase = phase == Phase.NEW ? Phase.PREPARED : phase;
      prepared.complete(null);
    }
  }

  @Override
  public CompletableFuture<Void> start() {
    if (phase == Phase.RUNNING || phase == Phase.ENDED) {
      return done();
    }
    return beginStart();
  }

  @Override
  public boolean canRestart() {
    return true;
  }

  @Override
  public CompletableFuture<Void> restart() {
    restarted = true;
    return phase == Phase.RUNNING ? done() : beginStart();
  }

  private CompletableFuture<Void> beginStart() {
    if (starting.isEmpty()) {
      CompletableFuture<Void> started = new CompletableFuture<>();
      starting = Optional.of(started);
      machine.runLater(machine.behavior().start(), () -> finishStarting(started));
    }
    return starting.get().copy();
  }

  private void finishStarting(CompletableFuture<Void> started) {
    if (starting.filter(started::equals).isEmpty()) {
      return;
    }
    starting = Optional.empty();
    if (!passes(machine.data()::create, started)
        || !passes(now -> machine.data().guard().beforeStart(now, !restarted), started)) {
      return;
    }
    phase = Phase.RUNNING;
    end = new CompletableFuture<>();
    runs++;
    machine.started(task, restarted);
    if (machine.chance(broken ? machine.behavior().failBroken() : machine.behavior().failToStart())) {
      end(1);
      started.completeExceptionally(new IllegalStateException("exec format error"));
      return;
    }
    live();
    started.complete(null);
  }

  private void live() {
    if (machine.scheduleExit(task, this::end)) {
      return;
    }
    TaskBehavior behavior = machine.behavior();
    if (ofJob) {
      int code = machine.chance(behavior.failWork()) ? 1 : 0;
      machine.runLater(behavior.work(), () -> end(code));
    } else if (machine.chance(behavior.end())) {
      int code = machine.chance(0.5) ? 1 : 0;
      int thisRun = runs;
      machine.runLater(behavior.lifetime(), () -> {
        if (runs == thisRun) {
          end(code);
        }
      });
    }
  }

  void end(int code) {
    if (phase != Phase.ENDED) {
      boolean ran = phase == Phase.RUNNING;
      phase = Phase.ENDED;
      if (ran) {
        machine.ended(task);
      }
      end.complete(code);
    }
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    if (starting.isPresent()) {
      // An earlier agent began a restart.
      return starting.get().thenCompose(_ -> awaitEnd());
    }
    if (phase != Phase.RUNNING && !end.isDone()) {
      return CompletableFuture.failedFuture(new IllegalStateException(ENDED_WITH_MACHINE));
    }
    CompletableFuture<Integer> reported = new CompletableFuture<>();
    var _ = end.thenAccept(code -> machine.reportExit(() -> reported.complete(code)));
    return reported.thenAccept(SimulatedTask::checkExitCode);
  }

  @Override
  public boolean canCheckRunning() {
    return machine.checksTasks();
  }

  @Override
  public CompletableFuture<Boolean> checkRunning() {
    return CompletableFuture.completedFuture(isRunning());
  }

  private static void checkExitCode(int code) {
    if (code != 0) {
      throw new ExitFailure(ContainerStatus.newBuilder().setExitCode(code).build());
    }
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    starting = Optional.empty();
    if (phase != Phase.RUNNING) {
      phase = Phase.ENDED;
      return done();
    }
    if (stopping.isEmpty()) {
      CompletableFuture<Void> stopped = new CompletableFuture<>();
      stopping = Optional.of(stopped);
      machine.runLater(machine.behavior().stop(), () -> finishStopping(stopped));
    }
    return machine.data().guard().whileStopping(latest, stopping.get());
  }

  private void finishStopping(CompletableFuture<Void> stopped) {
    if (stopping.filter(stopped::equals).isPresent()) {
      stopping = Optional.empty();
      end(143);
      stopped.complete(null);
    }
  }

  @Override
  public CompletableFuture<Void> remove() {
    if (isRunning() && latest.getVolumeClaimsCount() > 0) {
      return shutdown().thenCompose(_ -> remove());
    }
    losePower();
    phase = Phase.ENDED;
    machine.forget(task.getId());
    return done();
  }

  @Override
  public Optional<ContainerStatus> containerStatus() {
    if (runs == 0) {
      return Optional.empty();
    }
    return machine.data().anonymousVolume(task)
        .map(volume -> ContainerStatus.newBuilder().addAnonymousVolumes(volume.toString()).build());
  }

  @Override
  public boolean isMeasured() {
    return machine.meter().isPresent();
  }

  @Override
  public Optional<TaskCounters> counters() {
    return machine.meter().filter(meter -> isRunning()).flatMap(meter -> meter.apply(task));
  }

  @Override
  public CompletableFuture<CountedRequests> requests(ErrorCounters asked) {
    return CompletableFuture.completedFuture(machine.requests(task));
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
