package io.swarmd.swarmctl.service.progress;

import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListTasksRequest.Filters;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.swarmctl.command.Invocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The number of running tasks per service: the managers' count without tasks on nodes that are down. */
public final class Statuses {

  private Statuses() {}

  /** Returns the statuses by service id. */
  public static Map<String, ServiceStatus> of(Invocation in, List<Service> services) {
    Map<String, ServiceStatus> statuses = new HashMap<>();
    in.control().listServiceStatuses(ListServiceStatusesRequest.newBuilder()
        .addAllServices(services.stream().map(Service::getId).toList()).build()).getStatusesList()
        .forEach(status -> statuses.put(status.getServiceId(), status));
    List<String> down = in.listNodes().stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.DOWN).map(Node::getId).toList();
    if (!down.isEmpty()) {
      recount(in, services, Set.copyOf(down), statuses);
    }
    return statuses;
  }

  /** Managers of SwarmKit count tasks that ran on a node when it went down. */
  private static void recount(
      Invocation in, List<Service> services, Set<String> down, Map<String, ServiceStatus> statuses) {
    // For jobs, managers count only the current iteration.
    Map<String, Version> iterations = services.stream()
        .collect(Collectors.toMap(Service::getId, service -> service.getJobStatus().getJobIteration()));
    Map<String, Long> sets = services.stream()
        .collect(Collectors.toMap(Service::getId, service -> service.getRollout().getServingSet()));
    Predicate<Task> counted = task -> task.getStatus().getState() == TaskState.RUNNING
        && task.getTaskSet() == sets.getOrDefault(task.getServiceId(), 0L)
        && task.getJobIteration().equals(iterations.get(task.getServiceId()));
    Set<String> touched = in.listTasks(Filters.newBuilder().addAllNodeIds(down)).stream()
        .filter(counted).map(Task::getServiceId).collect(Collectors.toSet());
    if (touched.isEmpty()) {
      return;
    }
    Map<String, Long> running = in.listTasks(Filters.newBuilder().addAllServiceIds(touched)).stream()
        .filter(counted.and(task -> !down.contains(task.getNodeId())))
        .collect(Collectors.groupingBy(Task::getServiceId, Collectors.counting()));
    touched.forEach(id -> statuses.computeIfPresent(id,
        (same, status) -> status.toBuilder().setRunningTasks(running.getOrDefault(id, 0L)).build()));
  }
}
