package io.swarmd.dispatcher.write;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.loop.Environment;
import io.swarmd.loop.Metrics;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Stores the task statuses that nodes report (dispatch sheet, 1.7). */
public final class TaskReports implements WriteRule<TaskStatus> {

  private final Environment environment;
  private final Metrics metrics;
  private final String leaderNodeId;

  /** @param leaderNodeId stored in each status as the manager that applied it */
  public TaskReports(Environment environment, Metrics metrics, String leaderNodeId) {
    this.environment = environment;
    this.metrics = metrics;
    this.leaderNodeId = leaderNodeId;
  }

  /** Combines two reports of a task, in the order they arrived. The later one counts, unless its state is lower. */
  public static TaskStatus merge(TaskStatus earlier, TaskStatus later) {
    return later.getStateValue() < earlier.getStateValue() ? earlier : later;
  }

  @Override
  public boolean write(Transaction transaction, String taskId, TaskStatus reported) {
    Optional<Task> stored = transaction.get(Table.TASK, taskId);
    Instant now = environment.now();
    stored.ifPresent(task -> next(task, current(reported, task, transaction), leaderNodeId, now).ifPresent(status -> {
      transaction.update(Table.TASK, task.toBuilder().setStatus(status).build());
      measure(task, reported);
    }));
    return stored.isPresent();
  }

  /** A node knows only the labels that the service had when the task was created. */
  private static TaskStatus current(TaskStatus reported, Task task, StoreView view) {
    return Completion.isConfirmed(reported) && view.get(Table.SERVICE, task.getServiceId())
        .filter(service -> ServiceOption.MAY_COMPLETE.isOn(service.getSpec())).isEmpty()
        ? reported.toBuilder().clearReason().build() : reported;
  }

  /**
   * The status to store. If a manager has rejected the task, the report says that it does not run any more, which matters to
   * whoever wants its volumes next.
   */
  private static Optional<TaskStatus> next(Task stored, TaskStatus reported, String leaderNodeId, Instant now) {
    return stored.getVolumesCount() > 0 && TaskStates.unconfirmed(stored) && reported.getStateValue() > TaskState.RUNNING_VALUE
        ? Optional.of(applied(stored.getStatus(), leaderNodeId, now))
        : next(stored.getStatus(), reported, leaderNodeId, now);
  }

  /**
   * The status to store. Empty if the report would move the task backwards or changes nothing.
   *
   * @param now the leader's time, stored with its node id; the report keeps the timestamp of the node
   */
  static Optional<TaskStatus> next(TaskStatus stored, TaskStatus reported, String leaderNodeId, Instant now) {
    boolean found = stored.getLoss() == TaskLoss.LOST && reported.getState() == TaskState.RUNNING
        && !RunningMessage.of(reported).isDown();
    if (reported.getStateValue() < stored.getStateValue() || !found && says(stored).equals(says(reported))) {
      return Optional.empty();
    }
    if (!found && stored.getMonitored() && says(stored.toBuilder().clearMonitored().build()).equals(says(reported))) {
      // Only a confirmation. The stored time must remain that of the task's start.
      return Optional.of(stored.toBuilder().clearMonitored().build());
    }
    return Optional.of(applied(reported.toBuilder().setLoss(found ? TaskLoss.FOUND : stored.getLoss())
        .setNodeWasAway(reported.getNodeWasAway() || stored.getNodeWasAway()).build(), leaderNodeId, now));
  }

  private static TaskStatus applied(TaskStatus status, String leaderNodeId, Instant now) {
    return status.toBuilder().setAppliedBy(leaderNodeId)
        .setAppliedAt(WireTime.timestamp(now)).build();
  }

  private static TaskStatus says(TaskStatus status) {
    return status.toBuilder().clearAppliedBy().clearAppliedAt().clearNodeWasAway().clearLoss().build();
  }

  /** Measures the time from the creation of a task until it runs. It may be negative if the clocks of two leaders differ. */
  private void measure(Task task, TaskStatus reported) {
    if (reported.getState() == TaskState.RUNNING && task.getStatus().getStateValue() < TaskState.RUNNING_VALUE) {
      Duration span = Duration.between(WireTime.instant(task.getMeta().getCreatedAt()), environment.now());
      metrics.time("swarm_dispatcher_scheduling_delay_seconds", span.isNegative() ? Duration.ZERO : span);
    }
  }
}
