package io.swarmd.orchestrator.schedule;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.schedule.ThirdPartyProgram;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.job.Iteration;
import io.swarmd.orchestrator.schedule.SchedulePlan.LastRun;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.control.Reconciler;
import java.time.Instant;
import java.util.List;

/**
 * Starts services on their schedules, and writes to their update status when they run next or that they are stopped. The
 * orchestrator creates the tasks. The keys are service ids.
 */
public final class Schedules extends Reconciler<String> {

  private final ThirdPartyController cronjob = new ThirdPartyController(ThirdPartyProgram.CRONJOB,
      service -> Schedule.usesHelperLabels(service.getSpec().getAnnotations()));

  @Override
  public String name() {
    return "schedules";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.NODE).lookingUp(Table.TASK, Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return isScheduledOrStopped(change) || cronjob.isChangedBy(change);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    cronjob.clear();
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    cronjob.update(change).forEach(this::enqueue);
    if (isScheduledOrStopped(change)) {
      enqueue(change.id());
    }
  }

  private static boolean isScheduledOrStopped(Change<?> change) {
    return change.object() instanceof Service service && (service.hasScheduledRuns()
        || Schedule.isSet(service.getSpec().getAnnotations()) || EffectiveService.isStopped(service.getSpec()));
  }

  @Override
  protected void reconcile(String serviceId, StoreView view, Instant now) {
    view.get(Table.SERVICE, serviceId).ifPresent(service -> {
      SchedulePlan plan = Drill.isIsolated(view) && Schedule.isSet(service.getSpec().getAnnotations())
          ? SchedulePlan.inDrill(service) : SchedulePlan.of(service, lastRun(service, view), cronjob.isRunning(), now);
      if (!plan.service().equals(service)) {
        write(serviceId, Unit.of(serviceId, new Unit.Update<>(Table.SERVICE, plan.service())));
      }
      plan.next().ifPresent(next -> enqueueAt(serviceId, next));
    });
  }

  private static LastRun lastRun(Service service, StoreView view) {
    return service.getScheduledRuns().hasRun() ? progress(EffectiveService.of(service), view) : LastRun.ENDED;
  }

  /** A run has ended when its tasks have, and it will get no more. */
  static LastRun progress(Service run, StoreView view) {
    List<Task> tasks = view.find(Index.TASK_BY_SERVICE, run.getId()).stream().filter(Iteration.of(run)::counts).toList();
    List<Task> live = tasks.stream().filter(task -> TaskStates.wanted(task) && !TaskStates.completed(task)).toList();
    if (live.isEmpty()) {
      long begun = tasks.stream().mapToLong(Task::getSlot).distinct().count();
      return ServiceMode.of(run) == ServiceMode.REPLICATED_JOB && begun < run.getSpec().getReplicatedJob().getTotalCompletions()
          && !TimeLimit.isExceeded(run) ? LastRun.RUNNING : LastRun.ENDED;
    }
    return live.stream().allMatch(Schedules::isStuck) ? LastRun.FAILING : LastRun.RUNNING;
  }

  /** A task that runs is never stuck, even after failed attempts: it may be in the middle of its work. */
  private static boolean isStuck(Task task) {
    return TaskStates.terminal(task) || task.getDesiredState() == TaskState.READY
        || TaskStates.observed(task) < TaskState.STARTING_VALUE && !task.getStatus().getErr().isEmpty();
  }
}
