package io.swarmd.store.rules;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;

/** What a task does, as far as managers know. Pure. */
public enum TaskVerdict {

  STARTING,
  SERVING,
  /** Its state is RUNNING, but its node reports that it has exited, or is stopping or restarting by itself. */
  DOWN,
  /** Its node is down. */
  LOST,
  /** Managers have told it to stop. */
  STOPPING,
  FAILED,
  /** It has completed, or was shut down. */
  FINISHED;

  public static TaskVerdict of(Task task, StoreView view) {
    return of(task, view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent());
  }

  public static TaskVerdict of(Task task, boolean isNodeUp) {
    if (TaskStates.terminal(task)) {
      return TaskStates.completed(task) || task.getStatus().getState() == TaskState.SHUTDOWN ? FINISHED : FAILED;
    }
    if (TaskStates.lost(task) || (!isNodeUp && !TaskStates.unassigned(task))) {
      return LOST;
    }
    if (!TaskStates.wanted(task)) {
      return STOPPING;
    }
    if (task.getStatus().getState() != TaskState.RUNNING) {
      return STARTING;
    }
    return RunningMessage.of(task.getStatus()).isDown() ? DOWN : SERVING;
  }

  /** By the last report alone, for callers that judge the node themselves. */
  public static TaskVerdict asReported(Task task) {
    return of(task, true);
  }

  /** Whether clients can use it. */
  public boolean serves() {
    return this == SERVING;
  }

  /** Whether it holds its slot, its node and its data. One that is down may serve again. */
  public boolean runs() {
    return this == SERVING || this == DOWN;
  }
}
