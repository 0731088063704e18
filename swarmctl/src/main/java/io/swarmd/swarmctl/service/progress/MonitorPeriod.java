package io.swarmd.swarmctl.service.progress;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Measures how long a service's tasks have all been running. It never compares this machine's date with a manager's. */
final class MonitorPeriod {

  private static final long MAX_AGE_NANOS = Duration.ofDays(365).toNanos();

  /** The epoch if it is unknown. */
  private final Instant leaderTime;
  private final long leaderTimeNanos;
  private Optional<Set<String>> runningIds = Optional.empty();
  /** No task that is new at the next poll started before this, whatever the clock of a new leader says. */
  private long lastPollNanos;
  private long sinceNanos;

  /** @param asked the service as the leader returned it at its time, which was not later than {@code nanos} */
  MonitorPeriod(Service asked, Instant leaderTime, long nanos) {
    this.leaderTime = leaderTime;
    this.leaderTimeNanos = nanos;
    // Managers count only the existing tasks of a global service, and may be about to create more.
    boolean mayGetTasks = asked.getSpec().hasGlobal() && !asked.getSpec().equals(asked.getPreviousSpec());
    this.lastPollNanos = mayGetTasks ? nanos : nanos - MAX_AGE_NANOS;
  }

  /** Call this when a task is missing. */
  void reset(long nanos) {
    runningIds = Optional.empty();
    lastPollNanos = nanos;
  }

  /** Returns whether a period has started since the last poll, also because a task was replaced. */
  boolean observe(List<Task> current, long nanos) {
    List<Task> running = current.stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING).toList();
    Optional<Set<String>> ids = Optional.of(running.stream().map(Task::getId).collect(Collectors.toSet()));
    boolean starts = !ids.equals(runningIds);
    if (starts) {
      runningIds = ids;
      sinceNanos = leaderTime.equals(Instant.EPOCH) ? nanos
          : running.stream().mapToLong(task -> startNanos(task, nanos)).max().orElse(lastPollNanos);
    }
    lastPollNanos = nanos;
    return starts;
  }

  private long startNanos(Task task, long nanos) {
    if (!task.getStatus().hasAppliedAt()) {
      return nanos;
    }
    long offset = TimeUnit.NANOSECONDS.convert(Duration.between(leaderTime, WireTime.instant(task.getStatus().getAppliedAt())));
    return leaderTimeNanos + Math.clamp(offset, lastPollNanos - leaderTimeNanos, nanos - leaderTimeNanos);
  }

  /** The whole period while a task is missing; not positive once it is over. */
  Duration remaining(Duration period, long nanos) {
    return runningIds.isPresent() ? period.minusNanos(nanos - sinceNanos) : period;
  }
}
