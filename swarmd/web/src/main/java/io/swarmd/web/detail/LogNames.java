package io.swarmd.web.detail;

import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.LogContext;
import io.swarmd.api.Task;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.model.log.PastTasks;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Names the tasks of one response's log lines. It asks the manager only for what the nodes did not send. Not thread-safe. */
final class LogNames {

  private static final String NO_SLOT = ".0";

  private final Managers managers;
  private final Map<String, Map<String, String>> taskNamesByService = new HashMap<>();
  private final Map<String, String> nodeNames = new HashMap<>();

  LogNames(Managers managers) {
    this.managers = managers;
  }

  /** Such as {@code web.2}, or {@code agent.m1} for a global service. */
  String of(LogContext line) {
    String name = !line.getTaskName().isEmpty() ? line.getTaskName()
        : taskNamesByService.computeIfAbsent(line.getServiceId(), this::tasksOf).getOrDefault(line.getTaskId(), line.getTaskId());
    return name.endsWith(NO_SLOT) ? name.substring(0, name.length() - 1) + nodeName(line.getNodeId()) : name;
  }

  private Map<String, String> tasksOf(String serviceId) {
    return managers.control().listTasks(ListTasksRequest.newBuilder()
            .setFilters(ListTasksRequest.Filters.newBuilder().addServiceIds(serviceId)).build())
        .getTasksList().stream().collect(Collectors.toMap(Task::getId, PastTasks::slotName));
  }

  private String nodeName(String id) {
    if (nodeNames.isEmpty()) {
      managers.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList()
          .forEach(node -> nodeNames.put(node.getId(), VisibleText.value(NodeName.of(node))));
    }
    return nodeNames.getOrDefault(id, id);
  }
}
