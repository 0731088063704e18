package io.swarmd.dockerapi.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.cluster.References;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.object.TaskShapes;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.ShownTask;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Routes of tasks, which are read-only. */
public final class Tasks {

  private static final String CURRENT = "_up-to-date";
  private static final Set<String> FILTERS =
      Set.of("name", "id", "label", "service", "node", "desired-state", "runtime", CURRENT);

  private final Managers managers;
  private final References references;

  public Tasks(Managers managers) {
    this.managers = managers;
    this.references = new References(managers);
  }

  public void routes(Routes routes) {
    routes.get("/tasks", this::list)
        .get("/tasks/{id}", call -> Reply.ok(shown(references.task(call.variable("id")), new DownNodes(managers))));
  }

  /** Adapts a task for docker, which cannot show names of deleted nodes, and has no column for tasks that are being stopped. */
  static JsonNode shown(Task task, Predicate<String> isDown) {
    Task.Builder shown = task.toBuilder();
    ShownTask.removedNode(task).ifPresent(shown::setNodeId);
    shown.getStatusBuilder().setErr(ShownTask.error(task, isDown, Instant.now()));
    return TaskShapes.TASK.toJson(shown.build());
  }

  private Reply list(Call call) {
    Filters filters = Filters.of(call, FILTERS);
    ListTasksRequest.Filters.Builder wanted = ListTasksRequest.Filters.newBuilder()
        .addAllNamePrefixes(filters.get("name")).addAllIdPrefixes(filters.get("id"))
        .putAllLabels(filters.labels("label")).setUpToDate(filters.has(CURRENT))
        .addAllRuntimes(filters.has("runtime") ? filters.get("runtime") : List.of("container"));
    filters.get("service").forEach(service -> wanted.addServiceIds(serviceId(service)));
    filters.get("node").forEach(node -> wanted.addNodeIds(references.node(node).getId()));
    wanted.addAllDesiredStates(filters.choices("desired-state", TaskState.class));
    DownNodes down = new DownNodes(managers);
    return Reply.list(managers.control().listTasks(ListTasksRequest.newBuilder().setFilters(wanted).build()).getTasksList(),
        task -> shown(task, down));
  }

  /** Tasks exist for a moment after their service was deleted; clients still ask for them by its id. */
  private String serviceId(String reference) {
    try {
      return references.service(reference).getId();
    } catch (Failure unknown) {
      if (reference.matches("[0-9a-z]{25}")) {
        return reference;
      }
      throw unknown;
    }
  }

  /** The nodes that are down, for one request. Most requests need none, so managers are asked at the first question. */
  static final class DownNodes implements Predicate<String> {

    private final Managers managers;
    private Set<String> ids;

    DownNodes(Managers managers) {
      this.managers = managers;
    }

    @Override
    public boolean test(String nodeId) {
      if (ids == null) {
        ids = managers.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
            .filter(NodeFitness::down).map(Node::getId).collect(Collectors.toSet());
      }
      return ids.contains(nodeId);
    }
  }
}
