package io.swarmd.web.live;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Problem;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.problem.PathProblems;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.problem.ServiceProblems;
import io.swarmd.web.entry.Entry;
import io.swarmd.web.live.LiveItems.Kind;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Maintains the problem items, using the same rules as the webhook. Not thread-safe. */
final class LiveProblems {

  private final LiveItems items;
  private final Map<String, Node> nodes;
  private final Map<String, Service> services = new HashMap<>();
  /** By service, then by id. */
  private final Map<String, Map<String, Task>> tasks = new HashMap<>();
  private final Map<String, String> serviceOfTask = new HashMap<>();
  /** Item ids by source. */
  private final Map<String, Set<String>> shown = new HashMap<>();
  private final Set<String> changedServices = new HashSet<>();
  private boolean nodesChanged;

  /** @param nodes by id; the caller keeps them up to date */
  LiveProblems(LiveItems items, Map<String, Node> nodes) {
    this.items = items;
    this.nodes = nodes;
  }

  void put(Node node, boolean wentDownOrUp) {
    replace(node.getId(), ProblemRules.ofNode(node).stream().toList());
    nodesChanged = true;
    if (wentDownOrUp) {
      changedServices.addAll(services.keySet());
    }
  }

  void put(Service service) {
    services.put(service.getId(), service);
    changedServices.add(service.getId());
  }

  void put(Task task) {
    serviceOfTask.put(task.getId(), task.getServiceId());
    tasks.computeIfAbsent(task.getServiceId(), _ -> new HashMap<>()).put(task.getId(), task);
    changedServices.add(task.getServiceId());
  }

  void remove(Kind kind, String id) {
    replace(id, List.of());
    services.remove(id);
    nodesChanged |= kind == Kind.NODES;
    String serviceId = serviceOfTask.remove(id);
    if (serviceId != null) {
      tasks.computeIfPresent(serviceId, (_, own) -> own.remove(id) != null && own.isEmpty() ? null : own);
      changedServices.add(serviceId);
    }
  }

  /** Call this after the changes of a transaction. */
  void update() {
    changedServices.stream().filter(services::containsKey).forEach(id -> replace(id,
        ServiceProblems.of(services.get(id), tasks.getOrDefault(id, Map.of()).values(), this::isDown).stream().toList()));
    changedServices.clear();
    if (nodesChanged) {
      nodesChanged = false;
      replace(ProblemRules.UPGRADE, ProblemRules.ofUpgrade(nodes.values()).stream().toList());
      replace(PathProblems.KIND, PathProblems.of(nodes.values()));
    }
  }

  private boolean isDown(String nodeId) {
    return !nodes.containsKey(nodeId) || NodeFitness.down(nodes.get(nodeId));
  }

  /** @param source the id of an object, or another name for where the problems come from */
  void replace(String source, Collection<Problem> problems) {
    Set<String> ids = new HashSet<>();
    for (Problem problem : problems) {
      // The ids of items are not escaped.
      String id = Sha256.hex(problem.getId());
      ids.add(id);
      items.put(Kind.PROBLEMS, id, new Entry().text("kind", problem.getKind()).text("object", problem.getId())
          .text("name", problem.getName()).text("text", problem.getText()).flag("grave", problem.getGrave())
          .number("since", problem.getSince().getSeconds()).number("from", problem.getCountsFrom().getSeconds()).toString());
    }
    Set<String> before = ids.isEmpty() ? shown.remove(source) : shown.put(source, ids);
    if (before != null) {
      before.stream().filter(id -> !ids.contains(id)).forEach(id -> items.remove(Kind.PROBLEMS, id));
    }
  }
}
