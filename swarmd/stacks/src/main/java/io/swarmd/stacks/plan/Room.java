package io.swarmd.stacks.plan;

import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.access.QuotaUse;
import io.swarmd.model.resource.Available;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tracks the reservations and the quota that the second task sets of one deploy need. */
final class Room {

  private final StoreView view;
  private final Map<String, Available> free = new HashMap<>();
  private QuotaUse added = QuotaUse.NONE;

  Room(StoreView view) {
    this.view = view;
  }

  /** False only if the new tasks need the place of the old ones. If they fit nowhere, the old ones must keep serving. */
  boolean claim(Service next, List<Node> nodes, List<Task> old) {
    long replicas = next.getSpec().getReplicated().getReplicas();
    QuotaUse quota = QuotaUse.of(next.getSpec().getTask()).times(replicas);
    if (Teams.of(next, view).filter(QuotaUse::isLimited)
        .flatMap(team -> Teams.use(team, _ -> true, view).plus(added).rejection(team, quota)).isPresent()) {
      return false;
    }
    Resources asked = Available.reservedBy(next.getSpec().getTask());
    if (Available.asksForAny(asked)) {
      Optional<Map<String, Available>> left = place(next, nodes, List.of());
      if (left.isEmpty()) {
        return place(next, nodes, old).isEmpty();
      }
      free.putAll(left.get());
    }
    added = added.plus(quota);
    return true;
  }

  /** Returns what is left on the nodes, if all replicas fit once these tasks have stopped. */
  private Optional<Map<String, Available>> place(Service next, List<Node> nodes, List<Task> stopped) {
    Resources asked = Available.reservedBy(next.getSpec().getTask());
    long perNode = next.getSpec().getTask().getPlacement().getMaxReplicas();
    long missing = next.getSpec().getReplicated().getReplicas();
    Map<String, Available> left = new HashMap<>();
    for (Node node : nodes) {
      Available available = free.computeIfAbsent(node.getId(), _ -> unreserved(node));
      for (Task task : stopped) {
        available = task.getNodeId().equals(node.getId()) ? available.plus(Available.reservedBy(task.getSpec())) : available;
      }
      for (long placed = 0; missing > 0 && available.covers(asked) && (perNode == 0 || placed < perNode); placed++) {
        available = available.minus(asked, List.of());
        missing--;
      }
      left.put(node.getId(), available);
    }
    return missing == 0 ? Optional.of(left) : Optional.empty();
  }

  /** The sets that an earlier deploy has just given up are about to stop. */
  private Available unreserved(Node node) {
    Available available = Available.of(node);
    for (Task task : view.find(Index.TASK_BY_NODE, node.getId())) {
      if (TaskStates.wanted(task) && !TaskStates.terminal(task) && view.get(Table.SERVICE, task.getServiceId())
          .filter(service -> TaskRole.of(service, task) != TaskRole.DROPPED).isPresent()) {
        available = available.minus(Available.reservedBy(task.getSpec()), List.of());
      }
    }
    return available;
  }
}
