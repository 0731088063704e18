package io.swarmd.scheduler;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.model.loss.AtMostOne;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.SharedDatabases;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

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
    NodeLoss policy = SharedDatabases.policy(pending, service.get(), view);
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
      // A task that was lost is either about to get its slot back, or learns only now that it has to stop.
      return policy == NodeLoss.AT_MOST_ONE || other.getStatus().getLoss() != TaskLoss.NOT_LOST
          ? Optional.of(new Predecessor(other, "waits for task " + other.getId() + " on node " + name, false)) : Optional.empty();
    }
    return whyAwaited(other, node, policy)
        .map(why -> new Predecessor(other, "waits for node " + name + ", which is down: " + why, true));
  }

  TaskReason error() {
    return new TaskReason(ReasonCode.WAITING, reason).blockedByNode(task.getNodeId());
  }

  private static Optional<String> whyAwaited(Task other, Node node, NodeLoss policy) {
    if (AtMostOne.isStoppedBy(node, other)) {
      return Optional.of("it may not have stopped the previous task yet");
    }
    if (policy == NodeLoss.AT_MOST_ONE) {
      return Optional.of("it cannot stop the previous task by itself; if it is off, remove it from the swarm");
    }
    if (policy == NodeLoss.WAIT && NodeFitness.mayReturn(node)) {
      return Optional.of((NodeLoss.of(other) == NodeLoss.WAIT ? "the service has " + NodeLoss.LABEL + "=wait"
          : "its previous task may still use the same files") + "; drain the node to replace its tasks");
    }
    return NodeFitness.held(node) && TaskStates.lost(other)
        ? Optional.of("most nodes were lost at once; drain the node to replace its tasks now") : Optional.empty();
  }

  private static Collection<Task> candidates(Task pending, NodeLoss policy, StoreView view) {
    Collection<Task> inSlot = view.find(Index.TASK_BY_SLOT, Index.slotKey(Slot.of(pending)));
    if (policy == NodeLoss.REPLACE) {
      return inSlot;
    }
    Collection<Task> leaving = view.find(Index.LEAVING_TASK_BY_SERVICE, pending.getServiceId());
    if (inSlot.stream().noneMatch(Predecessor::showsEarlierUse)) {
      // A new slot may be a replica that was scaled away and comes back under another number.
      return leaving;
    }
    // One removed replica must not block the restarts of all others for an unlimited time.
    return Stream.concat(inSlot.stream(), leaving.stream().filter(task -> isStoppedByItsNode(task, view))).toList();
  }

  private static boolean isStoppedByItsNode(Task task, StoreView view) {
    return view.get(Table.NODE, task.getNodeId()).filter(node -> AtMostOne.isStoppedBy(node, task)).isPresent();
  }

  private static boolean showsEarlierUse(Task task) {
    return !task.getNodeId().isEmpty() && !TaskStates.leaving(task);
  }
}
