package io.swarmd.orchestrator.rebalance;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.move.TaskMoves;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** The next step for a slot that moves. */
enum MoveStep {
  /** Wait for the new task. */
  WAIT,
  /** The new task may run next to the old one: start it. */
  START,
  /** The new task is ready: stop the old one, then start the new one. */
  TAKE_OVER,
  /** The old task is lost: start the new one at once. */
  STAND_IN,
  /** The new task did not start: remove it and keep the old one. */
  GIVE_UP;

  /**
   * @param order the update order of the service: with stop-first the new task must be prepared before the old one stops,
   *     with start-first it must run
   * @param nodes finds a node by its id
   */
  static MoveStep of(MovingSlot moving, UpdateOrder order, Function<String, Optional<Node>> nodes, Instant now) {
    Task newcomer = moving.newcomer();
    if (TaskStates.terminal(newcomer) || NodeFitness.losesTasks(nodes.apply(newcomer.getNodeId()))) {
      return GIVE_UP;
    }
    Task old = moving.old();
    if (TaskStates.terminal(old)
        || !old.getNodeId().isEmpty() && NodeFitness.losesTasks(nodes.apply(old.getNodeId()))) {
      // A task that its node has not taken might wait for it for ever. The restart makes one that may go anywhere.
      return TaskStates.unassigned(newcomer) ? GIVE_UP : STAND_IN;
    }
    if (TaskStates.unassigned(newcomer)) {
      return moving.refused() && moving.shouldGiveUp(now) ? GIVE_UP : WAIT;
    }
    // A task created to wait for the old one is only prepared, even if the order has changed since.
    boolean comesUp = order == UpdateOrder.START_FIRST && TaskStates.desired(newcomer) >= TaskState.RUNNING_VALUE;
    int enough = comesUp ? TaskState.RUNNING_VALUE : TaskState.READY_VALUE;
    return TaskStates.observed(newcomer) >= enough ? TAKE_OVER : WAIT;
  }

  /** For a move that its new task records. */
  static MoveStep ofRecorded(MovingSlot moving, StoreView view, Instant now) {
    Task newcomer = moving.newcomer();
    Task old = moving.old();
    boolean spreads = newcomer.getMove().getSpreads();
    if (TaskStates.completed(old) || moving.hasFailed() || !hasUsableNode(newcomer, view)) {
      return GIVE_UP;
    }
    if (TaskStates.terminal(old) || Slots.lostItsNode(old, view)) {
      return spreads && TaskStates.unassigned(newcomer) ? GIVE_UP : TAKE_OVER;
    }
    Node source = view.get(Table.NODE, old.getNodeId()).orElseThrow();
    Step step = newcomer.getMove().getStep();
    if (spreads ? step == Step.STOP_FIRST : Evacuations.of(source).isEmpty()) {
      return GIVE_UP;
    }
    if (TaskMoves.isBlocked(newcomer, view, now)) {
      if (spreads) {
        return GIVE_UP;
      }
      return NodeFitness.drained(source) ? TAKE_OVER : WAIT;
    }
    if (step == Step.STOP_FIRST) {
      return TaskStates.observed(newcomer) >= TaskState.READY_VALUE ? TAKE_OVER : WAIT;
    }
    if (step != Step.UNDECIDED && newcomer.getDesiredState() == TaskState.READY) {
      return START;
    }
    return step == Step.START_FIRST && TaskVerdict.of(newcomer, view).serves() ? TAKE_OVER : WAIT;
  }

  private static boolean hasUsableNode(Task task, StoreView view) {
    Optional<Node> node = view.get(Table.NODE, task.getNodeId());
    return task.getNodeId().isEmpty() || (!NodeFitness.losesTasks(node) && node.filter(Evacuations::isStopping).isEmpty());
  }
}
