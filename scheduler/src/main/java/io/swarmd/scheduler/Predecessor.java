package io.swarmd.scheduler;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.model.loss.AtMostOne;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.Optional;

/**
 * An earlier task that a pending one has to wait for (docs/reference/orchestration/lost-nodes.md, 25.3 and 25.4). Pure.
 *
 * @param lasting whether the wait may be long, so that the pending task shows the reason as its error
 */
public record Predecessor(Task task, String reason, boolean lasting) {

  public static Optional<Predecessor> of(Task pending, StoreView view) {
    Optional<Service> service = view.get(Table.SERVICE, pending.getServiceId());
    if (service.isEmpty() || pending.hasJobIteration()) {
      return Optional.empty();
    }
    NodeLoss policy = NodeLoss.of(service.get().getSpec().getAnnotations());
    for (Task other : candidates(pending, policy, view)) {
      Optional<Predecessor> found = !TaskStates.onAgent(other) ? Optional.empty()
          : view.get(Table.NODE, other.getNodeId()).flatMap(node -> of(other, node, policy));
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private static Optional<Predecessor> of(Task other, Node node, NodeLoss policy) {
    String name = NodeName.of(node);
    if (!NodeFitness.down(node)) {
      return policy == NodeLoss.AT_MOST_ONE || TaskStates.lost(other)
          ? Optional.of(new Predecessor(other, "waits for task " + other.getId() + " on node " + name, false)) : Optional.empty();
    }
    return whyAwaited(other, node, policy)
        .map(why -> new Predecessor(other, "waits for node " + name + ", which is down: " + why, true));
  }

  private static Optional<String> whyAwaited(Task other, Node node, NodeLoss policy) {
    if (policy == NodeLoss.AT_MOST_ONE) {
      return Optional.of(AtMostOne.isStoppedBy(node, other) ? "it may not have stopped the previous task yet"
          : "it cannot stop the previous task by itself; if it is off, remove it from the swarm");
    }
    if (policy == NodeLoss.WAIT && NodeFitness.mayReturn(node) && (TaskStates.lost(other) || isBeingReplaced(other))) {
      return Optional.of("the service has " + NodeLoss.LABEL + "=wait; drain the node to replace its tasks");
    }
    return NodeFitness.held(node) && TaskStates.lost(other)
        ? Optional.of("most nodes were lost at once; drain the node to replace its tasks now") : Optional.empty();
  }

  /** It was starting or stopping when its node went down. A task that was lost and then replaced is no longer awaited. */
  private static boolean isBeingReplaced(Task task) {
    return task.getDesiredState() == TaskState.SHUTDOWN && task.getStatus().getLoss() == TaskLoss.NOT_LOST;
  }

  /** A replica that was scaled away may come back under another slot number. */
  private static Collection<Task> candidates(Task pending, NodeLoss policy, StoreView view) {
    if (policy == NodeLoss.AT_MOST_ONE) {
      return view.find(Index.TASK_BY_SERVICE, pending.getServiceId()).stream()
          .filter(other -> other.getSlot() == pending.getSlot() || TaskStates.leaving(other)).toList();
    }
    Slot slot = Slot.of(pending);
    return view.find(Index.TASK_BY_SLOT, Index.slotKey(slot.serviceId(), slot.number(), slot.nodeId()));
  }
}
