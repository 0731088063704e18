package io.swarmd.agent.worker;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.Optional;

/**
 * Confirms that a task has survived its monitor period (docs/reference/orchestration/services.md, 10.3.7). Runs on the worker's
 * loop.
 */
final class SurvivalCheck {

  private final TaskController controller;
  private final TaskRunner.WorkerContext context;
  private final Runnable confirm;
  private Optional<Timer> timer = Optional.empty();
  private boolean isCancelled;

  SurvivalCheck(TaskController controller, TaskRunner.WorkerContext context, Runnable confirm) {
    this.controller = controller;
    this.context = context;
    this.confirm = confirm;
  }

  /** Only the first call counts. */
  void start(Duration period) {
    if (timer.isEmpty()) {
      checkAfter(period);
    }
  }

  void cancel() {
    isCancelled = true;
    timer.ifPresent(Timer::cancel);
  }

  private void checkAfter(Duration delay) {
    timer = Optional.of(context.loop().schedule(delay, this::check));
  }

  /** An Engine that does not answer confirms nothing. */
  private void check() {
    var _ = controller.checkRunning().exceptionally(_ -> false).thenAcceptAsync(this::checked, context.loop());
  }

  private void checked(boolean isRunning) {
    if (isCancelled) {
      return;
    }
    if (isRunning) {
      confirm.run();
    } else {
      checkAfter(context.retryPause());
    }
  }
}
