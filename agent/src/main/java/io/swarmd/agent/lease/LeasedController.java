package io.swarmd.agent.lease;

import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.exec.ForwardingController;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.api.Task;
import io.swarmd.identity.file.FileFailure;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.TaskName;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task only while its node has the {@link TaskLease}. An expiry is final, since a replacement may have started. */
final class LeasedController extends ForwardingController {

  private static final Logger log = LoggerFactory.getLogger(LeasedController.class);

  private static final String SETTING = " (" + NodeLoss.LABEL + "=at-most-one)";
  private static final String REASON = "its node lost contact with the managers" + SETTING;

  private final Task task;
  private final TaskLease lease;
  private final boolean mayStart;
  private boolean mayBeRunning;
  private Optional<String> expiry = Optional.empty();
  private CompletableFuture<Void> call = CompletableFuture.completedFuture(null);

  /** @param mayStart false for a task from the node's database: nobody knows for how long no agent ran */
  LeasedController(Task task, TaskController controller, TaskLease lease, boolean mayStart) {
    super(controller);
    this.task = task;
    this.lease = lease;
    this.mayStart = mayStart;
  }

  Task task() {
    return task;
  }

  boolean mayBeRunning() {
    return mayBeRunning;
  }

  /** The Engine may not have answered since this agent started. */
  String containerId() {
    return containerStatus().orElse(task.getStatus().getContainer()).getContainerId();
  }

  void expire() {
    expiry = Optional.of(expiry.orElse(REASON));
    if (mayBeRunning) {
      log.warn("task {} is stopped because this node lost contact with the managers", TaskName.of(task));
    }
    // A cancelled call is repeated, and then stops the task.
    call.cancel(false);
  }

  void watchdogFailed(Throwable cause) {
    String problem = cause instanceof IOException failure ? FileFailure.of(failure) : cause.getMessage();
    log.warn("the watchdog of task {} cannot be set: {}", TaskName.of(task), problem);
    expiry = Optional.of("its watchdog cannot be set" + SETTING + ": " + problem);
    call.cancel(false);
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return controller.prepare();
  }

  @Override
  public CompletableFuture<Void> start() {
    lease.expireIfDue();
    if (expiry.isPresent() || !mayStart) {
      return stopAndFail();
    }
    mayBeRunning = true;
    CompletableFuture<Void> started = new CompletableFuture<>();
    call = started;
    lease.setWatchdog(this).thenCompose(_ -> startUnlessCancelled(started)).whenComplete((_, failure) -> {
      if (failure == null) {
        started.complete(null);
      } else {
        started.completeExceptionally(FailureCause.of(failure));
      }
    });
    return started;
  }

  private CompletableFuture<Void> startUnlessCancelled(CompletableFuture<Void> started) {
    lease.expireIfDue();
    if (started.isCancelled()) {
      return started;
    }
    CompletableFuture<Void> step = explainKill(controller.start());
    started.whenComplete((_, _) -> step.cancel(false));
    return step;
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    if (expiry.isPresent()) {
      return stopAndFail();
    }
    mayBeRunning = true;
    call = explainKill(controller.awaitEnd());
    return call;
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    return controller.shutdown();
  }

  @Override
  public CompletableFuture<Void> remove() {
    return controller.remove();
  }

  private CompletableFuture<Void> explainKill(CompletableFuture<Void> step) {
    CompletableFuture<Void> explained = step.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
        FailureCause.of(failure) instanceof ExitFailure exit && lease.wasKilled(task.getId())
            ? new ExitFailure(exit.status(), "killed because " + REASON) : failure));
    // Passes a cancellation on. In every other case the step is done already.
    explained.whenComplete((_, _) -> step.cancel(false));
    return explained;
  }

  private CompletableFuture<Void> stopAndFail() {
    return controller.shutdown()
        .thenCompose(_ -> CompletableFuture.failedFuture(new IllegalStateException(expiry.orElse(REASON))));
  }
}
