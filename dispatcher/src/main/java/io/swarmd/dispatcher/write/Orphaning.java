package io.swarmd.dispatcher.write;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.SharedDatabases;
import java.util.List;
import java.util.Optional;

/**
 * Marks the tasks of a node as orphaned after it was down for too long (dispatch sheet, 1.6.1). Changes only the state, and only
 * of tasks that may be running.
 */
public final class Orphaning implements WriteRule<Orphaning.Lost> {

  /** The node of an orphaned task. */
  public record Lost(String nodeId) {}

  /** The tasks of the node that may be running. */
  public static List<String> tasksOf(StoreView view, String nodeId) {
    return view.find(Index.TASK_BY_NODE, nodeId).stream().filter(TaskStates::onAgent).map(Task::getId).toList();
  }

  @Override
  public boolean write(Transaction transaction, String taskId, Lost lost) {
    Optional<Task> stored = transaction.get(Table.TASK, taskId);
    if (isDown(transaction, lost.nodeId())) {
      // The next task with its data goes to the same node, and has to know when this one has really ended there.
      stored.filter(task -> TaskStates.onAgent(task) && !Homes.isAtHome(task, transaction) && !isAwaited(task, transaction))
          .ifPresent(task -> transaction.update(Table.TASK,
              task.toBuilder().setStatus(task.getStatus().toBuilder().setState(TaskState.ORPHANED)).build()));
    }
    return stored.isPresent();
  }

  private static boolean isAwaited(Task task, StoreView view) {
    return view.get(Table.SERVICE, task.getServiceId())
        .filter(service -> SharedDatabases.policy(task, service, view) != NodeLoss.REPLACE).isPresent();
  }

  private static boolean isDown(StoreView view, String nodeId) {
    return view.get(Table.NODE, nodeId)
        .map(NodeFitness::down)
        .orElse(false);
  }
}
