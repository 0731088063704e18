package io.swarmd.agent.lease;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.loop.Timer;
import io.swarmd.model.loss.AtMostOne;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.ShownTask;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The time until which this node may run at-most-one tasks (docs/reference/orchestration/lost-nodes.md, 25.4). Answers of the
 * leader renew it. Runs on the worker's loop; times are monotonic nanoseconds.
 */
public final class TaskLease {

  private final EventLoop loop;
  private final Environment environment;
  private final Watchdog watchdog;
  private final Map<String, LeasedController> tasks = new LinkedHashMap<>();
  private long deadline;
  private boolean granted;
  private Timer timer = () -> { };

  public TaskLease(EventLoop loop, Environment environment, Watchdog watchdog) {
    this.loop = loop;
    this.environment = environment;
    this.watchdog = watchdog;
    // Tasks of an earlier agent get time for a first session. Their watchdog still has the deadline that counts.
    this.deadline = environment.monotonicNanos() + AtMostOne.lease(Duration.ofSeconds(5)).toNanos();
  }

  /** Returns the controller unchanged unless the task needs the lease. */
  public TaskController control(Task task, TaskStatus status, TaskController controller) {
    if (NodeLoss.of(task) != NodeLoss.AT_MOST_ONE) {
      return controller;
    }
    LeasedController leased = new LeasedController(task.toBuilder().setStatus(status).build(), controller, this, granted);
    tasks.put(task.getId(), leased);
    expireIfDue();
    return leased;
  }

  /** @param sent when the answered call was sent; the leader cannot have received it earlier */
  public void renew(long sent, Duration heartbeatPeriod) {
    expireIfDue();
    long next = sent + AtMostOne.lease(heartbeatPeriod).toNanos();
    if (!granted || next - deadline > 0) {
      deadline = next;
    }
    granted = true;
    expireIfDue();
    List.copyOf(tasks.values()).stream().filter(LeasedController::mayBeRunning).forEach(this::setWatchdog);
  }

  /** After a pause of this process, other work may run before the timer does. */
  void expireIfDue() {
    timer.cancel();
    if (!remaining().isPositive()) {
      List<LeasedController> expired = List.copyOf(tasks.values());
      tasks.clear();
      expired.forEach(LeasedController::expire);
    } else if (!tasks.isEmpty()) {
      timer = loop.schedule(remaining(), this::expireIfDue);
    }
  }

  /** Stops the task if that fails: managers replace it after the lease without asking. Completes normally, on the loop. */
  CompletableFuture<Void> setWatchdog(LeasedController leased) {
    CompletableFuture<Void> set =
        watchdog.killAfter(leased.task().getId(), leased.containerId(), remaining().plus(ShownTask.grace(leased.task())));
    return set.handleAsync((_, failure) -> {
      if (failure != null && tasks.remove(leased.task().getId(), leased)) {
        leased.watchdogFailed(FailureCause.of(failure));
      }
      return null;
    }, set.isDone() ? Runnable::run : loop);
  }

  boolean wasKilled(String taskId) {
    return watchdog.hasKilled(taskId);
  }

  /** The task has ended or was removed. Its watchdog exits at the last deadline. */
  public void release(String taskId) {
    tasks.remove(taskId);
    watchdog.forgetKill(taskId);
  }

  private Duration remaining() {
    return Duration.ofNanos(deadline - environment.monotonicNanos());
  }
}
