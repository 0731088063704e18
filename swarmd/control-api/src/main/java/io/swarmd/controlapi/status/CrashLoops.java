package io.swarmd.controlapi.status;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.defaults.FailureSeries;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds versions that fail only after their update has completed. Pure. */
public final class CrashLoops {

  private CrashLoops() {}

  /** Whether every replica with the service's current spec fails repeatedly. */
  public static boolean affectAllReplicas(Service service, Collection<Task> tasks, Instant now) {
    if (Schedule.isJobOrScheduled(service.getSpec())
        || tasks.stream().noneMatch(task -> FailureSeries.hasFailed(task, false))) {
      return false;
    }
    TaskDrift drift = new TaskDrift(service, _ -> Optional.empty());
    List<Replica> replicas = Replica.of(tasks.stream(), ServiceMode.of(service), false).stream()
        .filter(replica -> Replica.isLive(replica.current()) || !replica.failures().isEmpty())
        .filter(replica -> !drift.dirty(replica.current())).toList();
    return !replicas.isEmpty() && replicas.stream().allMatch(replica -> replica.failsRepeatedly() && !hasRecovered(replica, now));
  }

  private static boolean hasRecovered(Replica replica, Instant now) {
    return replica.current().getStatus().getState() == TaskState.RUNNING && !now.isBefore(replica.recoveredAt());
  }
}
