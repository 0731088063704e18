package io.swarmd.model.schedule;

import io.swarmd.api.v1.ScheduledRuns;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Computes which time of a schedule is due, from its stored state (docs/reference/orchestration/nodes-order-and-schedules.md,
 * 21.1). Pure.
 *
 * @param updatedRuns what to store before a run begins; with that, the due time is never due again
 * @param due the time to run now
 */
public record PlannedTimes(ScheduledRuns updatedRuns, Optional<Instant> due, Optional<Instant> next) {

  /** What is stored while a helper runs the schedule. */
  public static final ScheduledRuns LEFT_TO_HELPER = ScheduledRuns.newBuilder().setLeftToHelper(true).build();

  /** A stored time further in the future was written with a wrong clock. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

  public static PlannedTimes of(ScheduledRuns stored, Schedule schedule, Instant now) {
    ScheduledRuns.Builder runs = upToDate(stored, schedule, now);
    Instant since = WireTime.instant(runs.getSince());
    Instant planned = WireTime.instant(runs.getPlanned());
    Instant reach = now.minus(schedule.late());
    Optional<Instant> due = schedule.times().latest(planned.isBefore(reach) ? reach : planned, now, since);
    due.ifPresent(time -> runs.setPlanned(WireTime.timestamp(time)));
    return new PlannedTimes(runs.build(), due, schedule.times().next(planned.isAfter(now) ? planned : now, since));
  }

  /** Resets when the schedule changes, and drops times written with a wrong clock. */
  private static ScheduledRuns.Builder upToDate(ScheduledRuns stored, Schedule schedule, Instant now) {
    ScheduledRuns.Builder runs = stored.toBuilder().setSchedule(schedule.text()).clearLeftToHelper();
    boolean needsReset = !stored.getSchedule().equals(schedule.text()) || stored.getLeftToHelper();
    Instant furthest = now.plus(MAX_CLOCK_SKEW);
    if (needsReset || WireTime.instant(stored.getPlanned()).isAfter(furthest)) {
      runs.setPlanned(WireTime.timestamp(now));
    }
    if (needsReset || WireTime.instant(stored.getSince()).isAfter(furthest)) {
      runs.setSince(WireTime.timestamp(now));
    }
    return runs;
  }
}
