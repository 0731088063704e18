package io.swarmd.agent.worker;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.loop.Backoff;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.RunningMessage.Phase;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.restart.RestartHistory;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one task from state to state (dispatch sheet, 4.4). It makes one controller call at a time; an update cancels the running
 * call and decides the next step again. It runs on the worker's loop without its own thread, so steps that complete at once
 * follow each other in one turn of the loop.
 */
final class TaskRunner {

  private static final Logger log = LoggerFactory.getLogger(TaskRunner.class);

  private static final Duration REMOVAL_PAUSE_MAX = Duration.ofMinutes(1);

  /**
   * The parts of the worker that a runner uses.
   *
   * @param missingDependency names a secret or config of a task that the node does not have
   */
  record WorkerContext(EventLoop loop, Supplier<Instant> clock, Duration retryPause, StatusSink statuses,
      ManagerContact managers, Function<Task, Optional<String>> missingDependency) {}

  /** Receives each new status of a task. */
  interface StatusSink {
    void changed(String taskId, TaskStatus status);
  }

  private final WorkerContext context;
  private final TaskController controller;
  private final SurvivalCheck survival;
  private final boolean seesWholeRun;
  private Task task;
  private Optional<CompletableFuture<Void>> call = Optional.empty();
  private Timer retry = () -> {};
  private RestartHistory restarts;
  private boolean closed;

  /** @param task includes the status to continue from */
  TaskRunner(Task task, TaskController controller, WorkerContext context) {
    this.task = task;
    this.controller = controller;
    this.context = context;
    this.survival = new SurvivalCheck(controller, context, this::confirmSurvival);
    this.seesWholeRun = !TaskStates.mayHaveOutput(task);
    this.restarts = LocalRestarts.history(task);
    controller.onProgress((reason, text) -> context.loop().execute(() -> progress(reason, text)));
    controller.onServing(serving -> context.loop().execute(() -> setServing(serving)));
  }

  private void setServing(boolean serving) {
    if (!closed && isIn(serving ? Phase.STOPPING : Phase.SERVING)) {
      settle(LocalRestarts.in(serving ? Phase.SERVING : Phase.STOPPING, task.getStatus()), Optional.empty());
    }
  }

  private boolean isIn(Phase phase) {
    return LocalRestarts.isIn(phase, task.getStatus());
  }

  /** Shows how far the preparation is, why the start takes long, or that a stop is nearly done. */
  private void progress(ReasonCode reason, String text) {
    if (closed || call.isEmpty()) {
      return;
    }
    if (reason == ReasonCode.CLEANING_UP) {
      if (isIn(Phase.SERVING) && TaskStates.desired(task) == TaskState.SHUTDOWN_VALUE) {
        settle(LocalRestarts.in(Phase.CLEANING_UP, task.getStatus()), Optional.empty());
      }
    } else if (task.getStatus().getState() == TaskState.STARTING && reason == ReasonCode.NOT_HEALTHY_YET) {
      settle(new TaskReason(reason, reason + text).writeTo(task.getStatus().toBuilder()).build(), Optional.empty());
    } else if (task.getStatus().getState() == TaskState.STARTING) {
      // The controller may have found its container only now.
      settle(task.getStatus(), Optional.empty());
    } else if (task.getStatus().getState() == TaskState.PREPARING) {
      settle(StatusRules.moved(task.getStatus(), TaskState.PREPARING, text), Optional.empty());
    }
  }

  /** Runs the steps that are due, until one has to be waited for. */
  void advance() {
    retry.cancel();
    boolean again = true;
    while (again && !closed && call.isEmpty()) {
      again = switch (TaskStep.next(task.getDesiredState(), task.getStatus().getState())) {
        case TaskStep.Pause pause -> false;
        case TaskStep.Move(TaskState state, String message) -> {
          settle(StatusRules.moved(task.getStatus(), state, message), Optional.empty());
          yield true;
        }
        case TaskStep.Call _ when isIn(Phase.EXITED) -> {
          awaitManagers();
          yield false;
        }
        case TaskStep.Call(Operation operation) ->
            begin(operation == Operation.AWAIT_END && isIn(Phase.RESTARTING) ? Operation.RESTART : operation);
      };
    }
    if (!closed && task.getStatus().getMonitored()) {
      survival.start(WireTime.duration(task.getMonitor()));
    }
  }

  /** Keeps the timestamp, which says since when the task runs. */
  private void confirmSurvival() {
    task = task.toBuilder().setStatus(task.getStatus().toBuilder().clearMonitored()).build();
    context.statuses().changed(task.getId(), task.getStatus());
  }

  /** Whether this node would restart a task of this kind without managers. */
  boolean isRestartable() {
    return controller.canRestart() && LocalRestarts.applyTo(task);
  }

  private boolean mayRestart() {
    return isRestartable() && TaskStates.wanted(task) && context.managers().allowsRestarts();
  }

  /**
   * Withholds the final status of a task that has exited until a manager responds. Once that status is sent, the task must never
   * run again, even if no acknowledgement comes: its addresses may be free.
   */
  private void awaitManagers() {
    TaskStatus end = LocalRestarts.finalStatus(task.getStatus());
    if (mayRestart() && LocalRestarts.policyAllows(task, end, restarts, context.clock().get())) {
      retry = context.managers().await(LocalRestarts.delay(task), () -> setStatus(end), this::restart);
      return;
    }
    if (mayRestart() && !context.managers().isResponding()) {
      log.info("task {} stays down by its restart policy: {}", TaskName.of(task), LocalRestarts.cause(task.getStatus()));
    }
    setStatus(end);
  }

  private void restart() {
    if (closed) {
      return;
    }
    Optional<String> missing = context.missingDependency().apply(task);
    if (missing.isPresent()) {
      log.warn("task {} waits for a manager: {} is not stored on this node", TaskName.of(task), missing.get());
      return;
    }
    retry.cancel();
    log.warn("no manager responds, restarting task {}: {}", TaskName.of(task), LocalRestarts.cause(task.getStatus()));
    restarts = restarts.restarted(task, context.clock().get().minus(LocalRestarts.delay(task)));
    setStatus(LocalRestarts.restarting(task.getStatus()));
    // After the status is written, so that the next agent never takes a running task for an exited one.
    context.loop().execute(this::advance);
  }

  /** Makes a controller call. Returns true if it has already completed, so that the next step can follow. */
  private boolean begin(Operation operation) {
    CompletableFuture<Void> begun = callSafely(operation);
    if (begun.isDone()) {
      return ended(operation, begun);
    }
    call = Optional.of(begun);
    begun.whenComplete((nothing, failure) -> context.loop().execute(() -> wakeUp(operation, begun)));
    return false;
  }

  private CompletableFuture<Void> callSafely(Operation operation) {
    try {
      return operation.callOn(controller);
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  private void wakeUp(Operation operation, CompletableFuture<Void> finished) {
    if (closed || call.filter(finished::equals).isEmpty()) {
      return;
    }
    call = Optional.empty();
    if (ended(operation, finished)) {
      advance();
    }
  }

  private boolean ended(Operation operation, CompletableFuture<Void> finished) {
    try {
      finished.join();
    } catch (CompletionException | CancellationException failure) {
      return failed(operation, failure);
    }
    settle(switch (operation) {
      case AWAIT_END -> LocalRestarts.exited(task.getStatus(), hasCompleted() ? Completion.CONFIRMED : TaskReason.NONE);
      case RESTART -> LocalRestarts.in(Phase.SERVING, task.getStatus()).toBuilder().clearErr().clearReason().build();
      case START -> StatusRules.moved(task.getStatus(), operation.success(), operation.message()).toBuilder()
          .setMonitored(task.hasMonitor() && controller.canCheckRunning()).build();
      default -> StatusRules.moved(task.getStatus(), operation.success(), operation.message());
    }, Optional.empty());
    return true;
  }

  /** A task that outlived an agent may be a server that was stopped with its machine. */
  private boolean hasCompleted() {
    return seesWholeRun && ServiceOption.MAY_COMPLETE.isOn(task.getServiceAnnotations()) && controller.detectsShutdown();
  }

  private boolean failed(Operation operation, Throwable failure) {
    StatusRules.Failed outcome = StatusRules.failed(task.getStatus(), failure);
    boolean exited = !outcome.retry() && (operation == Operation.AWAIT_END || operation == Operation.RESTART);
    TaskStatus next = exited ? LocalRestarts.exited(task.getStatus(), TaskReason.of(outcome.status())) : outcome.status();
    settle(next, Optional.of(failure));
    if (outcome.retry()) {
      retry = context.loop().schedule(context.retryPause(), this::advance);
    }
    return !outcome.retry();
  }

  private void settle(TaskStatus next, Optional<Throwable> failure) {
    setStatus(StatusRules.withRuntime(next, controller, failure));
  }

  private void setStatus(TaskStatus full) {
    TaskStatus before = task.getStatus();
    TaskStatus stamped = StatusRules.stamped(before, full, context.clock().get());
    if (stamped.getMonitored() && stamped.getState() != TaskState.RUNNING) {
      survival.cancel();
      stamped = stamped.toBuilder().clearMonitored().build();
    }
    if (!stamped.equals(before)) {
      task = task.toBuilder().setStatus(stamped).build();
      context.statuses().changed(task.getId(), stamped);
    }
  }

  /** Sets the latest version of the task, but keeps its status. Updates that lower the desired state are ignored. */
  void update(Task wanted) {
    if (closed || bare(wanted).equals(bare(task))) {
      return;
    }
    if (!wanted.getId().equals(task.getId())
        || wanted.getDesiredState().getNumber() < task.getDesiredState().getNumber()) {
      log.error("an update of task {} is ignored: its desired state would go back to {}",
          TaskName.of(task), wanted.getDesiredState());
      return;
    }
    task = wanted.toBuilder().setStatus(task.getStatus()).build();
    cancelCall();
    controller.update(task);
    advance();
  }

  private static Task bare(Task task) {
    return task.toBuilder().clearStatus().clearMeta().build();
  }

  private void cancelCall() {
    Optional<CompletableFuture<Void>> cancelled = call;
    call = Optional.empty();
    cancelled.ifPresent(running -> running.cancel(false));
    retry.cancel();
  }

  /** Stops controlling the task, which keeps running. */
  void close() {
    closed = true;
    survival.cancel();
    cancelCall();
    controller.close();
  }

  /**
   * Removes the task and its data. The result completes after the first attempt. Failed attempts are repeated, with growing
   * delays, until one succeeds (dispatch sheet, 3.5.2).
   */
  CompletableFuture<Void> remove(Optional<Worker.LogSaver> saver) {
    closed = true;
    survival.cancel();
    cancelCall();
    Optional<TaskLogs> logs = saver.isPresent() && TaskStates.mayHaveOutput(task) ? controller.logs() : Optional.empty();
    if (logs.isEmpty()) {
      return tryRemoval(context.retryPause());
    }
    // A task that still runs is stopped first, so that its last lines are saved too.
    Task removed = task;
    CompletableFuture<Void> ended =
        TaskStates.terminal(task) ? CompletableFuture.completedFuture(null) : callSafely(Operation.SHUTDOWN);
    return ended.exceptionally(_ -> null).thenCompose(_ -> saver.orElseThrow().save(removed, logs.get()))
        .thenComposeAsync(_ -> tryRemoval(context.retryPause()), context.loop());
  }

  private CompletableFuture<Void> tryRemoval(Duration pause) {
    return removeSafely().handle((nothing, failure) -> {
      if (failure == null) {
        controller.close();
      } else {
        log.error("task {} could not be removed, retrying in {} s: {}",
            TaskName.of(task), pause.toSeconds(), StatusRules.text(failure));
        context.loop().execute(
            () -> context.loop().schedule(pause, () -> tryRemoval(longer(pause))));
      }
      return null;
    });
  }

  private Duration longer(Duration pause) {
    return new Backoff(context.retryPause(), REMOVAL_PAUSE_MAX).next(pause);
  }

  private CompletableFuture<Void> removeSafely() {
    try {
      return controller.remove();
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /**
   * Stops the task because its node stops, and marks it as failed, so that it is replaced elsewhere. Completes even if stopping
   * fails. If no manager hears of it, the next agent may start the task again.
   */
  CompletableFuture<Void> stopWithNode() {
    cancelCall();
    closed = true;
    survival.cancel();
    if (task.getStatus().getState().getNumber() > TaskState.RUNNING.getNumber()) {
      return CompletableFuture.completedFuture(null);
    }
    TaskStatus before = task.getStatus();
    boolean exited = isIn(Phase.EXITED);
    if (before.getState() == TaskState.RUNNING && !exited) {
      // The managers then take it out of its networks, and a task in networks waits for that.
      settle(LocalRestarts.in(Phase.STOPPING_WITH_NODE, before), Optional.empty());
    }
    CompletableFuture<Boolean> isFinal = before.getState() == TaskState.RUNNING && mayRestart() ? context.managers().confirm()
        : CompletableFuture.completedFuture(true);
    CompletableFuture<String> stopped = exited ? CompletableFuture.completedFuture(before.getErr())
        : callSafely(Operation.SHUTDOWN).handle(
            (_, failure) -> failure == null ? "the node was stopped" : "the node was stopped: " + StatusRules.text(failure));
    return stopped.thenAcceptBothAsync(isFinal, (error, heard) -> stoppedWithNode(before, error, heard), context.loop());
  }

  private void stoppedWithNode(TaskStatus before, String error, boolean isFinal) {
    TaskReason reason = new TaskReason(ReasonCode.STOPPED_WITH_NODE, error);
    if (before.getState() != TaskState.RUNNING) {
      settle(StatusRules.ended(before, reason), Optional.empty());
      return;
    }
    if (!isIn(Phase.EXITED)) {
      settle(LocalRestarts.exited(before, reason), Optional.empty());
    }
    if (isFinal || context.managers().isResponding()) {
      setStatus(LocalRestarts.finalStatus(task.getStatus()));
    } else {
      awaitManagers();
    }
  }

  Task task() {
    return task;
  }

  /** The next step of a task, which follows from its state and its desired state (dispatch sheet, 4.3). */
  sealed interface TaskStep {

    /** Waits for an update. */
    record Pause() implements TaskStep {}

    /** Changes the state without a controller call. */
    record Move(TaskState state, String message) implements TaskStep {}

    /** Makes a controller call. */
    record Call(Operation operation) implements TaskStep {}

    TaskStep PAUSE = new Pause();

    /** The table of steps; the first rule that matches applies. */
    static TaskStep next(TaskState desired, TaskState state) {
      if (atLeast(desired, TaskState.SHUTDOWN)) {
        return atLeast(state, TaskState.COMPLETE) ? PAUSE : new Call(Operation.SHUTDOWN);
      }
      if (state.getNumber() > desired.getNumber()) {
        return PAUSE;
      }
      return switch (state) {
        case PREPARING -> new Call(Operation.PREPARE);
        case STARTING -> new Call(Operation.START);
        case RUNNING -> new Call(Operation.AWAIT_END);
        default -> state == desired ? PAUSE : withoutWork(state);
      };
    }

    private static TaskStep withoutWork(TaskState state) {
      return switch (state) {
        case NEW, PENDING, ASSIGNED -> new Move(TaskState.ACCEPTED, "accepted");
        case ACCEPTED -> new Move(TaskState.PREPARING, "preparing");
        case READY -> new Move(TaskState.STARTING, "starting");
        default -> PAUSE;
      };
    }

    private static boolean atLeast(TaskState state, TaskState bound) {
      return state.getNumber() >= bound.getNumber();
    }
  }

  /** A controller call and the state after its success (dispatch sheet, 4.3). */
  enum Operation {
    PREPARE(TaskController::prepare, TaskState.READY, "prepared"),
    START(TaskController::start, TaskState.RUNNING, "started"),
    RESTART(TaskController::restart, TaskState.RUNNING, "started"),
    AWAIT_END(TaskController::awaitEnd, TaskState.COMPLETE, "finished"),
    SHUTDOWN(TaskController::shutdown, TaskState.SHUTDOWN, "shutdown");

    private final Function<TaskController, CompletableFuture<Void>> call;
    private final TaskState success;
    private final String message;

    Operation(Function<TaskController, CompletableFuture<Void>> call, TaskState success, String message) {
      this.call = call;
      this.success = success;
      this.message = message;
    }

    CompletableFuture<Void> callOn(TaskController controller) {
      return call.apply(controller);
    }

    TaskState success() {
      return success;
    }

    String message() {
      return message;
    }
  }
}
