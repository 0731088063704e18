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
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Where the routes of one service reach each task: at the port of the task's own version (docs/reference/routes.md, 3). A changed
 * label replaces no task, so that version is the newest that the task matches, not the one that created it. All routes of the
 * service share an instance, which reads each version once. Not thread-safe.
 */
public final class RouteTargets {

  /** Another version of the service, with its routes by name. */
  private record OtherVersion(ServiceSpec spec, Map<String, Route> routes) {}

  private final Service service;
  /** Empty for tasks that match the service's spec. */
  private final Map<Version, Optional<OtherVersion>> bySpecVersion = new HashMap<>();

  /** @param service as in its {@link RouteTable.Entry} */
  public RouteTargets(Service service) {
    this.service = service;
  }

  /** For the tasks of the serving version. */
  public RouteTarget usual(Route route) {
    return target(route, service.getSpec());
  }

  public RouteTarget of(Route route, Task task, StoreView view) {
    if (isReleased() || task.getSpecVersion().equals(service.getSpecVersion())) {
      return usual(route);
    }
    return bySpecVersion.computeIfAbsent(task.getSpecVersion(),
            _ -> UnreadableRecordException.skipping(() -> otherVersion(task, view)).orElse(Optional.empty()))
        .map(version -> target(version.routes().getOrDefault(route.name(), route), version.spec())).orElseGet(() -> usual(route));
  }

  /** The entry of a released route has only a part of its service. */
  private boolean isReleased() {
    return !service.getSpec().getTask().hasContainer();
  }

  private Optional<OtherVersion> otherVersion(Task task, StoreView view) {
    if (matches(task, service.getSpec())) {
      return Optional.empty();
    }
    ServiceSpec spec = earlierSpec(task, view);
    Map<String, Route> routes = RouteTable.requestedBy(service.toBuilder().setSpec(spec).build(), view).stream()
        .filter(route -> route.redirect().isEmpty()).collect(Collectors.toMap(Route::name, route -> route, (first, _) -> first));
    return Optional.of(new OtherVersion(spec, routes));
  }

  private ServiceSpec earlierSpec(Task task, StoreView view) {
    ServiceSpec original = service.getSpec().toBuilder().setAnnotations(task.getServiceAnnotations()).setTask(task.getSpec())
        .setEndpoint(task.getEndpoint().getSpec()).build();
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
