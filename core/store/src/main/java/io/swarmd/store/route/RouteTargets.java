package io.swarmd.store.route;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.api.v1.RouteTarget;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.route.Route;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where a route reaches each task: at the port of the task's own version (docs/reference/routes.md, 3). A changed label replaces
 * no task, so that version is the newest that the task matches, not the one that created it. Not thread-safe.
 */
public final class RouteTargets {

  private final RouteTable.Entry entry;
  private final Service service;
  private final Map<Version, RouteTarget> bySpecVersion = new HashMap<>();

  public RouteTargets(RouteTable.Entry entry) {
    this.entry = entry;
    this.service = entry.service();
  }

  /** For the tasks of the serving version. */
  public RouteTarget usual() {
    return target(entry.route(), service.getSpec());
  }

  public RouteTarget of(Task task, StoreView view) {
    if (isReleased() || task.getSpecVersion().equals(service.getSpecVersion())) {
      return usual();
    }
    return bySpecVersion.computeIfAbsent(task.getSpecVersion(),
        _ -> UnreadableRecordException.skipping(() -> in(specOf(task, view), view)).orElseGet(this::usual));
  }

  /** The entry of a released route has only a part of its service. */
  private boolean isReleased() {
    return !service.getSpec().getTask().hasContainer();
  }

  private RouteTarget in(ServiceSpec spec, StoreView view) {
    List<Route> routes = RouteTable.requestedBy(service.toBuilder().setSpec(spec).build(), view).stream()
        .filter(route -> route.redirect().isEmpty()).toList();
    return target(routes.stream().filter(route -> route.name().equals(entry.route().name())).findFirst()
        .orElse(entry.route()), spec);
  }

  private ServiceSpec specOf(Task task, StoreView view) {
    ServiceSpec original = service.getSpec().toBuilder().setAnnotations(task.getServiceAnnotations()).setTask(task.getSpec())
        .setEndpoint(task.getEndpoint().getSpec()).build();
    if (matches(task, service.getSpec())) {
      return service.getSpec();
    }
    if (task.getSpecVersion().equals(service.getPreviousSpecVersion()) || matches(task, service.getPreviousSpec())) {
      return service.getPreviousSpec();
    }
    return ServiceHistory.of(service, view.get(Table.RESOURCE, service.getId())).reversed().stream()
        .map(version -> ServiceHistory.rollbackSpec(original, version.getSpec())).filter(spec -> matches(task, spec))
        .findFirst().orElse(original);
  }

  /** Placement is ignored, as a task may outlive a change of it. */
  private static boolean matches(Task task, ServiceSpec spec) {
    Service.Builder version = Service.newBuilder().setSpec(spec);
    version.getSpecBuilder().getTaskBuilder().clearPlacement();
    Task.Builder running = task.toBuilder().setDesiredState(TaskState.RUNNING);
    running.getStatusBuilder().setState(TaskState.RUNNING);
    running.getSpecBuilder().clearPlacement();
    return !new TaskDrift(version.build(), _ -> Optional.empty()).dirty(running.build());
  }

  private static RouteTarget target(Route route, ServiceSpec spec) {
    return RouteTarget.newBuilder().setPort(route.portIn(spec.getEndpoint())).setH2C(route.h2c()).build();
  }
}
