package io.swarmd.simulation.check;

import io.swarmd.api.Service;
import io.swarmd.api.v1.ScheduledRuns;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** Checks that no scheduled time runs twice, and that nothing runs unscheduled. */
final class ScheduleRules {

  private final Violations violations;
  /** The times that have run, by service. */
  private final Map<String, TreeSet<Instant>> done = new HashMap<>();

  ScheduleRules(Violations violations) {
    this.violations = violations;
  }

  /** Whether the update status reports the service's next run, or that it is stopped. */
  static boolean appliesTo(Service service) {
    return Schedule.isSet(service.getSpec().getAnnotations()) || EffectiveService.isStopped(service.getSpec());
  }

  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Updated<?> updated && updated.object() instanceof Service service
          && service.hasScheduledRuns()) {
        check((Service) updated.old(), service);
      }
    }
  }

  private void check(Service before, Service now) {
    ScheduledRuns old = before.getScheduledRuns();
    ScheduledRuns runs = now.getScheduledRuns();
    TreeSet<Instant> times = done.computeIfAbsent(now.getId(), id -> new TreeSet<>());
    Instant planned = WireTime.instant(runs.getPlanned());
    if (planned.isBefore(WireTime.instant(old.getPlanned()))) {
      // The clock was set back so far that later times count as not having occurred.
      times.tailSet(planned, false).clear();
    }
    boolean begun = now.getJobStatus().getJobIteration().getIndex() > before.getJobStatus().getJobIteration().getIndex();
    if (begun && runs.getForced() == old.getForced() && !times.add(planned)) {
      violations.add("service " + now.getId() + " runs twice at " + planned);
    }
  }
}
