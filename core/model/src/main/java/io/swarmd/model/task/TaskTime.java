package io.swarmd.model.task;

import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/** The times of a task and its status, which order tasks by age (orchestration sheet, 2.6). */
public final class TaskTime {

  /** Tasks without any time come first; tasks with equal times are ordered by id. */
  public static final Comparator<Task> OLDEST_FIRST =
      Comparator.comparing((Task task) -> of(task).orElse(Instant.MIN)).thenComparing(Task::getId);

  /** By creation time, where it is known. A replaced task may end long after its replacement. */
  public static final Comparator<Task> FIRST_MADE_FIRST =
      Comparator.comparing(TaskTime::made).thenComparing(OLDEST_FIRST);

  private TaskTime() {}

  /** When the leader applied the status; if unknown, when the status was created. */
  public static Optional<Instant> of(Task task) {
    TaskStatus status = task.getStatus();
    if (status.hasAppliedAt()) {
      return Optional.of(WireTime.instant(status.getAppliedAt()));
    }
    return status.hasTimestamp() ? Optional.of(WireTime.instant(status.getTimestamp())) : Optional.empty();
  }

  /** When the task was created; the epoch when that is unknown. */
  public static Instant made(Task task) {
    return WireTime.instant(task.getMeta().getCreatedAt());
  }
}
