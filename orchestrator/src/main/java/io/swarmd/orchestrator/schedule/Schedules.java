package io.swarmd.orchestrator.schedule;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.schedule.PresentService;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.job.Iteration;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Starts services at the times of their schedules, and says in their update status when they run next or that they are stopped.
 * The orchestrator makes the tasks. The keys are ids of services.
 */
public final class Schedules extends Reconciler<String> {

  /** The services that run the helper swarm-cronjob, and those that have its labels. */
  private final Set<String> helpers = new HashSet<>();
  private final Set<String> helped = new HashSet<>();

  @Override
  public String name() {
    return "schedules";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE).lookingUp(Table.TASK);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    helpers.clear();
    helped.clear();
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    Service service = (Service) change.object();
    boolean exists = !(change instanceof Change.Deleted<?>);
    boolean helperRan = !helpers.isEmpty();
    note(helpers, service.getId(), exists && Schedule.runsHelper(service));
    note(helped, service.getId(), exists && Schedule.isOfHelper(service.getSpec().getAnnotations()));
    if (helperRan == helpers.isEmpty()) {
      helped.stream().sorted().forEach(this::look);
    }
    if (service.hasScheduledRuns() || Schedule.isSet(service.getSpec().getAnnotations())
        || PresentService.isStopped(service.getSpec())) {
      look(service.getId());
    }
  }

  static void note(Set<String> ids, String id, boolean belongs) {
    if (belongs) {
      ids.add(id);
    } else {
      ids.remove(id);
    }
  }

  @Override
  protected void reconcile(String serviceId, StoreView view, Instant now) {
    view.get(Table.SERVICE, serviceId).ifPresent(service -> {
      SchedulePlan plan = SchedulePlan.of(service, isRunning(service, view), !helpers.isEmpty(), now);
      if (!plan.service().equals(service)) {
        write(serviceId, Unit.of(serviceId, new Unit.Update<>(Table.SERVICE, plan.service())));
      }
      plan.next().ifPresent(next -> lookAt(serviceId, next));
    });
  }

  /** Whether the last run has tasks that have not ended, or will get more. */
  private static boolean isRunning(Service service, StoreView view) {
    if (!service.getScheduledRuns().hasRun()) {
      return false;
    }
    Service run = PresentService.of(service);
    List<Task> tasks = view.find(Index.TASK_BY_SERVICE, service.getId()).stream().filter(Iteration.of(run)::counts).toList();
    long begun = tasks.stream().mapToLong(Task::getSlot).distinct().count();
    return tasks.stream().anyMatch(task -> TaskStates.wanted(task) && !TaskStates.completed(task))
        || ServiceMode.of(run) == ServiceMode.REPLICATED_JOB && begun < run.getSpec().getReplicatedJob().getTotalCompletions();
  }
}
