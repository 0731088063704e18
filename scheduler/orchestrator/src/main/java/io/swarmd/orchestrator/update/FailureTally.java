package io.swarmd.orchestrator.update;

import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.model.update.UpdateRule;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the update's tasks that failed within the monitor time (orchestration sheet, 10.3). Keeps one entry for each task the
 * update created.
 */
final class FailureTally {

  private static final Duration REPORT_TIME = Duration.ofSeconds(30);

  private final UpdateRule rule;
  private final int slots;
  /** The tasks that are monitored, with the time at which they started running. */
  private final Map<String, Optional<Instant>> watched = new HashMap<>();
  private int failures;

  FailureTally(UpdateRule rule, int slots) {
    this.rule = rule;
    this.slots = slots;
  }

  void made(String taskId) {
    if (rule.failureAction() != FailureAction.CONTINUE) {
      watched.put(taskId, Optional.empty());
    }
  }

  void started(String taskId, Instant now) {
    watched.computeIfPresent(taskId, (id, started) -> Optional.of(started.orElse(now)));
  }

  /** When the last monitor period ends; now at the earliest. A task that has not started counts as starting now. */
  Instant watchedUntil(Instant now) {
    return watched.values().stream().map(started -> started.orElse(now).plus(rule.watch())).filter(now::isBefore)
        .max(Comparator.naturalOrder()).orElse(now);
  }

  /**
   * Monitors a task that started under an earlier leader for the rest of its period. It may have failed while there was no
   * leader, so its node gets time to report that.
   */
  void startedEarlier(String taskId, Instant start, Instant now) {
    Instant earliest = now.plus(REPORT_TIME).minus(rule.watch());
    Instant counted = start.isBefore(earliest) ? earliest : start;
    started(taskId, counted.isAfter(now) ? now : counted);
  }

  /** Ignores the task: managers ended it, or it was lost with its node. */
  void forget(String taskId) {
    watched.remove(taskId);
  }

  /** Records that a task ended. Returns whether too many have failed now. */
  boolean ended(String taskId, Instant now) {
    Optional<Instant> started = watched.remove(taskId);
    if (started == null || started.filter(at -> now.isAfter(at.plus(rule.watch()))).isPresent()) {
      return false;
    }
    failures++;
    // Uses float, like the ratio in the API: 7 of 10 is not more than 0.7.
    return (float) failures / (float) slots > rule.maxFailureRatio();
  }
}
