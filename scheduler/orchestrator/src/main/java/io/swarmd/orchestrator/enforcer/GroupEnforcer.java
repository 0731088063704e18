package io.swarmd.orchestrator.enforcer;

import io.swarmd.api.Node;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.GroupNodes;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Moves tasks to the node of their placement group, which a new member or a new home can change
 * (docs/reference/orchestration/groups.md). The keys are those of groups.
 */
public final class GroupEnforcer extends Reconciler<String> {

  private final Set<String> groups = new LinkedHashSet<>();
  /** Only these can have tasks to move after a node has changed. */
  private final Set<String> split = new LinkedHashSet<>();

  @Override
  public String name() {
    return "group-enforcer";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.SERVICE, Table.TASK, Table.RESOURCE);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return GroupNodes.keyOf(change).isPresent() || GroupNodes.mayMoveAny(change);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    groups.clear();
    split.clear();
    view.all(Table.SERVICE).forEach(service -> PlacementGroup.key(service.getSpec().getAnnotations()).ifPresent(this::enqueue));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    GroupNodes.keyOf(change).ifPresent(this::enqueue);
    if (GroupNodes.mayMoveAny(change)) {
      (change.object() instanceof Node ? split : groups).forEach(this::enqueue);
    }
  }

  @Override
  protected void reconcile(String key, StoreView view, Instant now) {
    split.remove(key);
    if (view.find(Index.SERVICE_BY_GROUP, key).isEmpty()) {
      groups.remove(key);
      return;
    }
    groups.add(key);
    GroupNodes group = new GroupNodes(key, view);
    group.current().filter(group::hasTasksOutside).ifPresent(nodeId -> {
      split.add(key);
      view.get(Table.NODE, nodeId).filter(NodeFitness::takesTasks).ifPresent(node -> group.tasksToMove(node).forEach(
          task -> write(key, Unit.of(task.getId(), new Unit.Update<>(Table.TASK,
              Rejection.of(task, "group enforcer", "its group moves to node " + NodeName.of(node), view, now))))));
    });
  }
}
