package io.swarmd.swarmctl.task;

import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.task.TaskStates;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Marks canaries, the sets of blue-green updates that get no traffic, and tasks that are not ready, in lists of tasks. */
record TaskRoles(Map<String, Service> services) {

  /** Queries only services that have such updates. */
  static TaskRoles fetch(Invocation in, List<Task> tasks) {
    List<String> ids = tasks.stream().filter(task -> task.getTaskSet() != 0
        || task.getServiceAnnotations().containsLabels(RolloutPolicy.CANARY)
        || task.getServiceAnnotations().containsLabels(RolloutPolicy.UPDATE)).map(Task::getServiceId).distinct().toList();
    return new TaskRoles(ids.isEmpty() ? Map.of() : in.control().listServices(ListServicesRequest.newBuilder()
        .setFilters(ListServicesRequest.Filters.newBuilder().addAllIdPrefixes(ids)).build()).getServicesList().stream()
        .collect(Collectors.toMap(Service::getId, service -> service)));
  }

  /** Such as " (canary)"; empty for most tasks. */
  String mark(Task task) {
    if (task.hasGate() && TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING) {
      return " (not ready)";
    }
    Service service = services.get(task.getServiceId());
    return service == null || !TaskStates.wanted(task) ? "" : switch (TaskRole.of(service, task)) {
      case CANARY -> " (canary)";
      case NEXT -> " (next)";
      case KEPT -> " (kept)";
      case SERVING, DROPPED -> "";
    };
  }
}
