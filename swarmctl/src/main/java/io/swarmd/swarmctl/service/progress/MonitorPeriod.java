package io.swarmd.swarmctl.service.progress;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Measures how long a service's tasks have all been running. It never compares this machine's clock with a manager's. */
final class MonitorPeriod {

  private static final Duration MAX_HEAD_START = Duration.ofDays(365);

  /** The leader's time before the first poll; the epoch after that poll, or if it is unknown. */
  private Instant leaderTime;
  private Optional<Set<String>> runningIds = Optional.empty();
  private long sinceNanos;

  /** @param asked the service as the leader returned it at that time */
  MonitorPeriod(Service asked, Instant leaderTime) {
    // Managers count only the existing tasks of a global service, and may be about to create more.
    boolean mayGetTasks = asked.getSpec().hasGlobal() && !asked.getSpec().equals(asked.getPreviousSpec());
    this.leaderTime = mayGetTasks ? Instant.EPOCH : leaderTime;
  }

  /** Call this when a task is missing. */
  void reset() {
    runningIds = Optional.empty();
    leaderTime = Instant.EPOCH;
  }

  /** Returns whether the period starts now. It also does if a task was replaced between two polls. */
  boolean observe(List<Task> current, long nanos) {
    List<Task> running = current.stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING).toList();
    Optional<Set<String>> ids = Optional.of(running.stream().map(Task::getId).collect(Collectors.toSet()));
    if (ids.equals(runningIds)) {
      return false;
    }
    runningIds = ids;
    sinceNanos = nanos - headStart(running).toNanos();
    leaderTime = Instant.EPOCH;
    return true;
  }

  private Duration headStart(List<Task> running) {
    Instant lastStart = running.stream().map(Task::getStatus)
        .map(status -> status.hasAppliedAt() ? WireTime.instant(status.getAppliedAt()) : leaderTime)
        .max(Instant::compareTo).orElse(Instant.EPOCH);
    return lastStart.isAfter(leaderTime) ? Duration.ZERO
        : Collections.min(List.of(Duration.between(lastStart, leaderTime), MAX_HEAD_START));
  }

  boolean hasLasted(Duration period, long nanos) {
    return runningIds.isPresent() && nanos - sinceNanos >= period.toNanos();
  }
}
