package io.swarmd.store.data;

import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.ranking.NodeRanking;
import io.swarmd.model.resource.Available;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses one node for all services that share volumes or a placement group. Placed one at a time, the first task may
 * take a node that the next cannot run on. Choices count for the following ones. Not thread-safe.
 */
public final class HomeChoice {

  private final StoreView view;
  private final Map<String, Integer> chosen = new HashMap<>();

  public HomeChoice(StoreView view) {
    this.view = view;
  }

  /**
   * Among the nodes that can run all services, prefers one that fits their reservations, then one without pressure, then one
   * that none avoids, then an idle one.
   */
  public Optional<Node> of(List<ServiceSpec> users, Predicate<Node> allowed) {
    List<Service> services = users.stream().map(spec -> Service.newBuilder().setSpec(spec).build()).toList();
    Predicate<Node> canRun = services.stream().map(service -> NodeRules.canRun(service, Teams.of(service, view)))
        .reduce(allowed.and(NodeFitness::takesTasks), Predicate::and);
    List<NodeRanking.Level> levels = services.stream().flatMap(service -> NodeRanking.of(service).levels().stream()).toList();
    Optional<Node> best = view.all(Table.NODE).stream().filter(canRun)
        .min(Comparator.comparing((Node node) -> !hasRoom(node, users))
            .thenComparing(NodeConditions::isAvoided)
            .thenComparing(node -> levels.stream().anyMatch(level -> level.isLast(level.branchOf(node))))
            .thenComparingLong(node -> tasks(node).count() + chosen.getOrDefault(node.getId(), 0)).thenComparing(Node::getId));
    best.ifPresent(node -> chosen.merge(node.getId(), users.size(), Integer::sum));
    return best;
  }

  private Stream<Task> tasks(Node node) {
    return view.find(Index.TASK_BY_NODE, node.getId()).stream().filter(TaskStates::onAgent);
  }

  boolean hasRoom(Node node, List<ServiceSpec> users) {
    Available left = Available.of(node);
    for (Task task : tasks(node).toList()) {
      left = left.minus(Available.reservedBy(task.getSpec()), task.getAssignedGenericResourcesList());
    }
    for (ServiceSpec user : users) {
      Resources asked = Available.reservedBy(user.getTask());
      if (Available.asksForAny(asked) && !left.covers(asked)) {
        return false;
      }
      left = left.minus(asked, List.of());
    }
    return true;
  }
}
