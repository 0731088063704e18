package io.swarmd.model.update;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.Collection;

/** A busy node reports crashes late, so it confirms that tasks survive (docs/reference/orchestration/services.md, 10.3.7). */
public final class Survival {

  /** After this time, the absence of a failure report counts as success. */
  public static final Duration CONFIRMATION_TIMEOUT = Duration.ofMinutes(2);

  private Survival() {}

  /** How long a new task must run before its service counts as ready. */
  public static Duration monitor(ServiceSpec spec) {
    return spec.getUpdate().hasMonitor() ? WireTime.duration(spec.getUpdate().getMonitor()) : UpdateRule.DEFAULT_MONITOR;
  }

  /** The period, extended while a task has yet to be confirmed. */
  public static Duration waitTime(Collection<Task> tasks, Duration period) {
    boolean isUnconfirmed = tasks.stream().filter(TaskStates::wanted)
        .anyMatch(task -> task.getStatus().getState() == TaskState.RUNNING && isUnconfirmed(task, period));
    return isUnconfirmed ? period.plus(CONFIRMATION_TIMEOUT) : period;
  }

  /** A confirmation that is due only after the period does not count. */
  public static boolean isUnconfirmed(Task task, Duration period) {
    return task.getStatus().getMonitored() && WireTime.duration(task.getMonitor()).compareTo(period) <= 0;
  }
}
