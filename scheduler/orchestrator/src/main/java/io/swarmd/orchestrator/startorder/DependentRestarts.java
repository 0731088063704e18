package io.swarmd.orchestrator.startorder;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.stack.StoredStacks;
import java.time.Instant;
import java.util.List;

/**
 * Restarts a service after one of its dependencies was updated, if its label requests that
 * (docs/reference/orchestration/nodes-order-and-schedules.md, 20.4). Pure.
 */
public final class DependentRestarts {

  private DependentRestarts() {}

  /**
   * The writes that restart the dependents. Commit them in the unit that completes the update, so that it triggers one restart.
   *
   * @param updated the service, with its update's start time
   */
  public static List<Unit.Write> restart(Service updated, StoreView view) {
    String name = updated.getSpec().getAnnotations().getName();
    Instant start = WireTime.instant(updated.getUpdateStatus().getStartedAt());
    return view.find(Index.SERVICE_BY_START_ORDER, Index.nameKey(name)).stream()
        .filter(service -> restartsWith(service, name) && isOlder(service, start, view) && !isReplacedByDeploy(service, view))
        .<Unit.Write>map(service -> new Unit.Update<>(Table.SERVICE, restarted(service))).toList();
  }

  private static boolean isReplacedByDeploy(Service service, StoreView view) {
    return StoredStacks.step(view, service).filter(DeployStep::getVerified).isPresent();
  }

  private static boolean restartsWith(Service service, String name) {
    return !ServiceMode.of(service).job() && StartOrder.of(service.getSpec().getAnnotations()).stream()
        .anyMatch(other -> other.restart() && other.name(service.getSpec().getAnnotations()).equalsIgnoreCase(name));
  }

  /** Whether tasks that will not be replaced anyway have run since before the update. */
  private static boolean isOlder(Service service, Instant start, StoreView view) {
    TaskDrift drift = new TaskDrift(service, id -> view.get(Table.NODE, id));
    return !service.getWaitsForOthers() && view.find(Index.TASK_BY_SERVICE, service.getId()).stream().anyMatch(task ->
        hasBegun(task) && TaskTime.made(task).isBefore(start) && !drift.dirty(task));
  }

  private static boolean hasBegun(Task task) {
    return TaskStates.wanted(task) && TaskStates.observed(task) >= TaskState.STARTING_VALUE && !TaskStates.terminal(task);
  }

  private static Service restarted(Service service) {
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    spec.getTaskBuilder().setForceUpdate(spec.getTask().getForceUpdate() + 1);
    return SpecChange.byManagers(service, spec.build());
  }
}
