package io.swarmd.model.restart;

import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The restarts of one slot under one spec version (orchestration sheet, 9.2 and 9.4).
 *
 * @param total the number of restarts
 * @param times the times of restarts, oldest first; only those within the window are kept
 * @param specVersion of the started tasks; another version starts a new history
 */
public record RestartHistory(long total, List<Instant> times, Version specVersion) {

  /** No restart so far. */
  public static final RestartHistory NONE = new RestartHistory(0, List.of(), Version.getDefaultInstance());

  /** Whether the task, which ended or has to leave its node, may be replaced. */
  public boolean allowsRestartOf(Task task) {
    RestartRule rule = RestartRule.of(task.getSpec());
    if (TaskStates.observed(task) == TaskState.SHUTDOWN_VALUE && !task.hasJobIteration()
        && TaskReason.of(task).is(ReasonCode.OWNER_STOPPED)) {
      return true;
    }
    return conditionMet(rule.condition(), task) && (!rule.counts() || attemptsLeft(rule, task));
  }

  private static boolean conditionMet(RestartCondition condition, Task task) {
    boolean completed = TaskStates.completed(task);
    return switch (condition) {
      case ANY -> !completed || !(task.hasJobIteration() || Completion.isConfirmed(task));
      case ON_FAILURE -> !completed;
      case NONE, UNRECOGNIZED -> false;
    };
  }

  private boolean attemptsLeft(RestartRule rule, Task task) {
    if (total == 0 || task.hasSpecVersion() && !task.getSpecVersion().equals(specVersion)) {
      return true;
    }
    return rule.window().flatMap(window -> TaskTime.of(task).map(ended -> countBefore(ended, rule, window)))
        .orElse(total) < rule.maxAttempts();
  }

  private long countBefore(Instant ended, RestartRule rule, Duration window) {
    return reached(times.stream().filter(time -> time.isBefore(ended)).toList(), ended, rule, window).size();
  }

  /**
   * The restarts within the window before this moment, oldest first. The delays before the starts do not count towards the
   * window: otherwise, with a delay longer than the window, a task that always fails would never run out of attempts.
   */
  private static List<Instant> reached(List<Instant> times, Instant moment, RestartRule rule, Duration window) {
    Duration reach = window;
    int first = times.size();
    while (first > 0) {
      reach = reach.plus(rule.delay());
      if (Duration.between(times.get(first - 1), moment).compareTo(reach) >= 0) {
        break;
      }
      first--;
    }
    return times.subList(first, times.size());
  }

  /** This history with one more restart; unchanged when the replacement's policy does not limit restarts. */
  public RestartHistory restarted(Task replacement, Instant at) {
    RestartRule rule = RestartRule.of(replacement.getSpec());
    if (!rule.counts()) {
      return this;
    }
    RestartHistory before = replacement.getSpecVersion().equals(specVersion) ? this : NONE;
    List<Instant> reached = rule.window()
        .map(window -> Stream.concat(reached(before.times, at, rule, window).stream(), Stream.of(at)).toList())
        .orElse(List.of());
    return new RestartHistory(before.total + 1, reached, replacement.getSpecVersion());
  }

  public boolean isEmpty() {
    return total == 0;
  }
}
