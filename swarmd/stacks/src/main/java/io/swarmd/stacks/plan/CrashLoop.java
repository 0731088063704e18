package io.swarmd.stacks.plan;

import io.swarmd.api.Task;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.Survival;
import io.swarmd.stacks.revision.ServiceTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Recognizes a service that keeps crashing, also in the moments in which its tasks run. Pure. */
final class CrashLoop {

  private static final Duration RECENT = Duration.ofMinutes(2);

  private CrashLoop() {}

  static boolean staysUp(ServiceTasks tasks, Instant now) {
    return tasks.isConverged() && !isBetweenCrashes(tasks, now);
  }

  /** Whether its tasks have recently failed soon after their start, and a replacement has yet to show that it stays up. */
  private static boolean isBetweenCrashes(ServiceTasks tasks, Instant now) {
    if (!tasks.keepsFailingSince(now.minus(RECENT))) {
      return false;
    }
    List<Task> running = tasks.working();
    Duration steady = Survival.waitTime(running, Survival.monitor(tasks.service().getSpec()));
    return running.stream().anyMatch(task -> now.isBefore(WireTime.instant(task.getStatus().getAppliedAt()).plus(steady)));
  }
}
