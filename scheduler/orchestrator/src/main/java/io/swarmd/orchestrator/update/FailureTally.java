package io.swarmd.orchestrator.update;

import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.model.update.UpdateRule;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the update's tasks that failed within the monitor time (orchestration sheet, 10.3). Keeps one entry for each task the
 * update created.
 */
final class FailureTally {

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
