package io.swarmd.orchestrator.restart;

import io.swarmd.api.Task;
import io.swarmd.model.defaults.SafeDefaults;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A prepared task that waits for its restart delay, and for the old task to stop (orchestration sheet, 9.3).
 *
 * @param taskId the waiting task, with the desired state READY
 * @param notBefore when its delay ends
 * @param awaited the task that has to stop first; empty if there is none, or once it has stopped
 */
public record DelayedStart(String taskId, Slot slot, Instant notBefore, Optional<Awaited> awaited) {

  /** The minimum time to wait for the old task to stop. */
  public static final Duration STOP_WAIT = Duration.ofSeconds(60);
  /** Added to a longer stop grace period, so that the agent can report the end. */
  public static final Duration STOP_MARGIN = Duration.ofSeconds(5);

  /**
   * A task that has to stop first.
   *
   * @param giveUp when to stop waiting for it
   */
  public record Awaited(String taskId, String nodeId, Instant giveUp) {}

  /** The start of a replacement that was decided now. */
  public static DelayedStart of(
      Task task, Slot slot, Duration delay, Optional<Task> stopsFirst, Instant now) {
    return new DelayedStart(task.getId(), slot, now.plus(delay), stopsFirst.map(old ->
        new Awaited(old.getId(), old.getNodeId(), now.plus(stopWait(old)))));
  }

  /**
   * The start of a waiting task that a new leader found (orchestration sheet, 8). It waits for the rest of its delay, but not
   * for another task. If its timestamp is in the future, it waits for the whole delay; if it has none, it does not wait.
   */
  public static DelayedStart found(Task task, Slot slot, Instant now) {
    Duration delay = SafeDefaults.restartDelay(task);
    Instant notBefore = TaskTime.of(task).map(since -> since.isAfter(now) ? now : since)
        .map(since -> since.plus(delay)).orElse(now);
    return new DelayedStart(task.getId(), slot, notBefore, Optional.empty());
  }

  private static Duration stopWait(Task old) {
    if (!old.getSpec().getContainer().hasStopGracePeriod()) {
      return STOP_WAIT;
    }
    Duration grace = WireTime.duration(old.getSpec().getContainer().getStopGracePeriod()).plus(STOP_MARGIN);
    return grace.compareTo(STOP_WAIT) > 0 ? grace : STOP_WAIT;
  }

  DelayedStart awaitingNothing() {
    return new DelayedStart(taskId, slot, notBefore, Optional.empty());
  }

  /** The latest time at which the task starts. */
  Instant dueAt() {
    return awaited.map(Awaited::giveUp).filter(notBefore::isBefore).orElse(notBefore);
  }
}
