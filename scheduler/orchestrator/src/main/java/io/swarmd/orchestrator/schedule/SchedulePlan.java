package io.swarmd.orchestrator.schedule;

import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.ScheduledRuns;
import io.swarmd.model.backup.DrillRules;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.schedule.PlannedTimes;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Decides what a service's schedule requires now. Pure.
 *
 * <p>A run and the record of its planned time are one change of one object. So a leader that was replaced, or one that repeats a
 * write, cannot run a time twice.
 *
 * @param service as it should be stored
 * @param next when to reconcile again
 */
record SchedulePlan(Service service, Optional<Instant> next) {

  private static final String STOPPED = "stopped";

  /** Progress of the last run. */
  enum LastRun {
    ENDED,
    RUNNING,
    /** It has not ended, but each of its tasks waits for another attempt or cannot start. */
    FAILING
  }

  /** @param helperRuns whether a third-party controller starts the services with its labels */
  static SchedulePlan of(Service service, LastRun last, boolean helperRuns, Instant now) {
    boolean stopped = EffectiveService.isStopped(service.getSpec());
    if (!Schedule.isSet(service.getSpec().getAnnotations())) {
      Service plain = service.hasScheduledRuns() ? service.toBuilder().clearScheduledRuns().build() : service;
      return new SchedulePlan(stopped ? withStatus(plain, STOPPED) : plain, Optional.empty());
    }
    if (stopped) {
      // After a restart, times missed while stopped count as never planned.
      return new SchedulePlan(withStatus(service.toBuilder().setScheduledRuns(ScheduledRuns.getDefaultInstance()).build(),
          STOPPED),
          Optional.empty());
    }
    Optional<Schedule> schedule = Schedule.of(service.getSpec().getAnnotations());
    if (schedule.isEmpty()) {
      return new SchedulePlan(withStatus(service, "never runs: its schedule cannot be read"), Optional.empty());
    }
    if (schedule.get().fromHelper() && helperRuns) {
      ScheduledRuns left = PlannedTimes.LEFT_TO_HELPER;
      return new SchedulePlan(service.getScheduledRuns().equals(left) ? service
          : service.toBuilder().setScheduledRuns(left).clearUpdateStatus().build(), Optional.empty());
    }
    return scheduled(service, schedule.get(), last, now);
  }

  /** Also ends a run that the backup has caught in progress. */
  static SchedulePlan inDrill(Service service) {
    Service idle = service.toBuilder().setScheduledRuns(ScheduledRuns.getDefaultInstance()).build();
    return new SchedulePlan(withStatus(idle, DrillRules.refusal("run schedules")), Optional.empty());
  }

  private static SchedulePlan scheduled(Service service, Schedule schedule, LastRun last, Instant now) {
    ScheduledRuns runs = service.getScheduledRuns();
    PlannedTimes times = PlannedTimes.of(runs, schedule, now);
    long forced = service.getSpec().getTask().getForceUpdate();
    boolean asked = !runs.getSchedule().isEmpty() && forced > runs.getForced();
    Service.Builder changed = service.toBuilder().setScheduledRuns(times.updatedRuns().toBuilder().setForced(forced));
    boolean givesWay = last == LastRun.FAILING && (asked || EffectiveService.isRunOutdated(service));
    if ((times.due().isPresent() || asked) && (last == LastRun.ENDED || schedule.replaces() || givesWay)) {
      changed = EffectiveService.begin(changed.build(), schedule);
      changed.getJobStatusBuilder().setLastExecution(WireTime.timestamp(times.due().orElse(now)));
    }
    String next = times.next().map(time -> "next run " + time.atOffset(ZoneOffset.UTC)).orElse("never runs again");
    return new SchedulePlan(withStatus(changed.build(), next + skipped(changed.build(), last)), times.next());
  }

  /** Says that the last planned time was skipped, and why. Empty if it was not. */
  private static String skipped(Service service, LastRun last) {
    Instant planned = WireTime.instant(service.getScheduledRuns().getPlanned());
    Instant began = WireTime.instant(service.getJobStatus().getLastExecution());
    if (last == LastRun.ENDED || !planned.isAfter(began)
        || !planned.isAfter(WireTime.instant(service.getScheduledRuns().getSince()))) {
      return "";
    }
    return "; skipped " + planned.atOffset(ZoneOffset.UTC) + ", as the run started at "
        + began.truncatedTo(ChronoUnit.SECONDS).atOffset(ZoneOffset.UTC) + " had not finished"
        + (last == LastRun.FAILING ? ": its tasks fail or cannot start" : "");
  }

  /** Clients that wait for the tasks of an update stop waiting when they see this status. */
  private static Service withStatus(Service service, String message) {
    UpdateStatus status = UpdateStatus.newBuilder().setState(UpdateState.COMPLETED).setMessage(message).build();
    return service.toBuilder().setUpdateStatus(status).build();
  }
}
