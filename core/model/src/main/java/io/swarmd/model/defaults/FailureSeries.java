package io.swarmd.model.defaults;

import io.swarmd.api.Task;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Tells whether a slot is in a crash loop. Pure.
 *
 * @param current the newest task that should run, or else the last one
 * @param failures the unbroken series of failed tasks that leads to the current one and has its spec, newest first
 */
public record FailureSeries(Task current, List<Task> failures) {

  /** The least time that a task must run to count as recovered. */
  public static final Duration MIN_RECOVERY = Duration.ofSeconds(15);
  /** The failure of a task that lived longer starts a new series. */
  private static final Duration LONG_LIFE = Duration.ofMinutes(5);
  private static final Duration SHORT_LIFE = Duration.ofMinutes(1);

  /**
   * Finds the series of a slot.
   *
   * @param tasks newest first
   * @param completes whether tasks are meant to exit
   */
  public static FailureSeries of(List<Task> tasks, boolean completes) {
    Task current = tasks.stream().filter(FailureSeries::isLive).findFirst().orElse(tasks.getFirst());
    List<Task> failures = new ArrayList<>();
    for (Task task : tasks.subList(tasks.indexOf(current) + (isLive(current) ? 1 : 0), tasks.size())) {
      if (!hasFailed(task, completes) || !task.getSpec().equals(current.getSpec())) {
        break;
      }
      failures.add(task);
      if (SafeDefaults.lifetime(task).compareTo(LONG_LIFE) > 0) {
        break;
      }
    }
    return new FailureSeries(current, failures);
  }

  public static boolean isLive(Task task) {
    return TaskStates.wanted(task) && !TaskStates.terminal(task);
  }

  public static boolean hasFailed(Task task, boolean completes) {
    return switch (task.getStatus().getState()) {
      case FAILED, REJECTED -> true;
      case COMPLETE -> !completes && !Completion.isFinal(task);
      default -> false;
    };
  }

  public boolean isRepeated() {
    return failures.size() > 2
        || (failures.size() == 2 && SafeDefaults.lifetime(failures.getFirst()).compareTo(SHORT_LIFE) < 0);
  }

  /** When a running task has clearly outlived those that failed repeatedly. The first of them may have run for long. */
  public Instant recoveredAt() {
    Duration longest = failures.stream().limit(failures.size() - 1L).map(SafeDefaults::lifetime).max(Comparator.naturalOrder())
        .orElseThrow();
    return TaskTime.of(current).orElseGet(() -> TaskTime.made(current)).plus(MIN_RECOVERY)
        .plus(longest.isNegative() ? Duration.ZERO : longest.multipliedBy(3).dividedBy(2));
  }
}
