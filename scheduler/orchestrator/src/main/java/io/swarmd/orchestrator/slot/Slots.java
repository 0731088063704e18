package io.swarmd.orchestrator.slot;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.move.TaskMoves;
import java.util.Collection;
import java.util.Optional;

/** Finds slots and their tasks in the store. */
public final class Slots {

  private Slots() {}

  /** The service is looked up only for the few tasks that do not determine their slot alone. */
  public static Slot of(Task task, StoreView view) {
    return task.hasJobIteration() && task.getSlot() == 0 ? Slot.of(task, mode(task, view)) : Slot.of(task);
  }

  /** All existing tasks of the slot, including its history. */
  public static Collection<Task> tasks(Slot slot, StoreView view) {
    return view.find(Index.TASK_BY_SLOT, Index.slotKey(slot));
  }

  /** Whether the task has a node that may no longer hold it. */
  public static boolean lostItsNode(Task task, StoreView view) {
    if (task.getNodeId().isEmpty()) {
      return false;
    }
    Optional<Node> node = view.get(Table.NODE, task.getNodeId());
    return NodeFitness.losesTasks(node) && node.filter(drained -> TaskMoves.awaitsMove(task, drained, view)).isEmpty();
  }

  /** How the service runs its tasks at present; {@link ServiceMode#UNSET} when it is deleted. */
  public static ServiceMode mode(Task task, StoreView view) {
    return view.get(Table.SERVICE, task.getServiceId()).map(EffectiveService::of).map(ServiceMode::of).orElse(ServiceMode.UNSET);
  }
}
