package io.swarmd.orchestrator.update;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.Survival;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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
  /** When each was reported as running, by the clock of its node. */
  private final Map<String, Instant> startedOnNode = new HashMap<>();
  /** Those whose nodes have yet to say whether they survived. */
  private final Set<String> unconfirmed = new HashSet<>();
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

  /** Call this with each status of a task. */
  void observe(Task task) {
    TaskStatus status = task.getStatus();
    boolean isRunning = status.getState() == TaskState.RUNNING && watched.containsKey(task.getId());
    if (isRunning && status.hasTimestamp()) {
      startedOnNode.putIfAbsent(task.getId(), WireTime.instant(status.getTimestamp()));
    }
    if (isRunning && (Survival.isUnconfirmed(task, rule.watch()) || TaskVerdict.asReported(task) == TaskVerdict.DOWN)) {
      unconfirmed.add(task.getId());
    } else {
      unconfirmed.remove(task.getId());
    }
  }

  /** Whether the absence of failures may only mean that a busy node has not reported one yet. */
  boolean awaitsNodes() {
    return !unconfirmed.isEmpty();
  }

  /** When a task ended, on the leader's clock. The report may be late, so its node's measurement counts if it is shorter. */
  Instant endOf(Task ended, Instant now) {
    TaskStatus status = ended.getStatus();
    Instant nodeStart = startedOnNode.get(ended.getId());
    if (nodeStart == null || !status.hasTimestamp()) {
      return now;
    }
    Timestamp exit = status.getContainer().hasExitedAt() ? status.getContainer().getExitedAt() : status.getTimestamp();
    Duration runTime = Duration.between(nodeStart, WireTime.instant(exit));
    return startOf(ended.getId()).map(start -> start.plus(runTime)).filter(now::isAfter).orElse(now);
  }

  boolean hasOutlivedMonitor(String taskId, Instant end) {
    return startOf(taskId).filter(start -> end.isAfter(start.plus(rule.watch()))).isPresent();
  }

  private Optional<Instant> startOf(String taskId) {
    return watched.getOrDefault(taskId, Optional.empty());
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
    startedOnNode.remove(taskId);
    unconfirmed.remove(taskId);
  }

  /** Records that a task ended. Returns whether too many have failed now. */
  boolean ended(String taskId, Instant end) {
    boolean counts = watched.containsKey(taskId) && !hasOutlivedMonitor(taskId, end);
    forget(taskId);
    if (!counts) {
      return false;
    }
    failures++;
    // Uses float, like the ratio in the API: 7 of 10 is not more than 0.7.
    return (float) failures / (float) slots > rule.maxFailureRatio();
  }
}
