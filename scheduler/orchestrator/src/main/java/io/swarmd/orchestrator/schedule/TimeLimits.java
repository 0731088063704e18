package io.swarmd.orchestrator.schedule;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.LimitedRun;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import io.swarmd.orchestrator.job.Iteration;
import io.swarmd.orchestrator.schedule.SchedulePlan.LastRun;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Marks the runs of jobs that exceed their time limit (docs/reference/orchestration/services.md, 7.5). The orchestrator then
 * stops their tasks. The keys are ids of services.
 */
public final class TimeLimits extends Reconciler<String> {

  /** Each reconciliation reads all tasks of a job, so task changes are batched for this long. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(250);

  @Override
  public String name() {
    return "time-limits";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.TASK);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.object() instanceof Task task
        ? task.hasJobIteration() && after.get(Table.SERVICE, task.getServiceId()).filter(TimeLimits::isLimited).isPresent()
        : change.wasOrIs(Service.class, TimeLimits::isLimited);
  }

  private static boolean isLimited(Service service) {
    return service.hasLimitedRun() || service.getSpec().getAnnotations().containsLabels(TimeLimit.LABEL);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    view.all(Table.SERVICE).stream().filter(TimeLimits::isLimited).forEach(service -> enqueue(service.getId()));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      enqueueAt(change.object() instanceof Task task ? task.getServiceId() : change.id(), now.plus(BATCH_DELAY));
    }
  }

  @Override
  protected void reconcile(String serviceId, StoreView view, Instant now) {
    view.get(Table.SERVICE, serviceId).ifPresent(service -> {
      if (TimeLimit.isExceeded(service)) {
        end(service, view);
        return;
      }
      Service.Builder changed = service.toBuilder().clearLimitedRun();
      run(service, view, now).ifPresent(changed::setLimitedRun);
      if (!changed.build().equals(service)) {
        write(serviceId, Unit.of(serviceId, new Unit.Update<>(Table.SERVICE, changed.build())));
      }
    });
  }

  /** Empty while there is no run. The time for which a job waits for other services does not count. */
  private Optional<LimitedRun> run(Service service, StoreView view, Instant now) {
    Optional<TimeLimit> limit = TimeLimit.of(service.getSpec());
    Service job = EffectiveService.of(service);
    if (limit.isEmpty() || !job.hasJobStatus() || service.getWaitsForOthers() || Schedules.progress(job, view) == LastRun.ENDED) {
      return Optional.empty();
    }
    LimitedRun stored = service.getLimitedRun();
    LimitedRun run = stored.hasBegan() && stored.getIteration().equals(Iteration.of(job).number()) ? stored
        : LimitedRun.newBuilder().setIteration(Iteration.of(job).number()).setBegan(WireTime.timestamp(now)).build();
    Instant end = WireTime.instant(run.getBegan()).plus(limit.get().span());
    if (now.isBefore(end)) {
      enqueueAt(service.getId(), end);
      return Optional.of(run);
    }
    return Optional.of(run.toBuilder().setExceeded(limit.get().text()).setExceededAt(WireTime.timestamp(now)).build());
  }

  /**
   * A task is marked failed only after its node has stopped it. Otherwise its volumes could be reassigned while it still writes.
   */
  private void end(Service service, StoreView view) {
    Instant exceeded = WireTime.instant(service.getLimitedRun().getExceededAt());
    for (Task task : view.find(Index.TASK_BY_SERVICE, service.getId())) {
      if (Iteration.of(service).counts(task) && task.getStatus().getState() == TaskState.SHUTDOWN
          && !TaskStates.leaving(task) && TaskTime.of(task).filter(stopped -> !stopped.isBefore(exceeded)).isPresent()) {
        Task.Builder failed = task.toBuilder();
        TaskReason.other(TimeLimit.failure(service).orElseThrow()).writeTo(failed.getStatusBuilder())
            .setState(task.getNodeId().isEmpty() ? TaskState.SHUTDOWN : TaskState.FAILED);
        if (!failed.build().equals(task)) {
          write(service.getId(), Unit.of(task.getId(), new Unit.Update<>(Table.TASK, failed.build())));
        }
      }
    }
  }
}
