package io.swarmd.store.data;

import io.swarmd.api.Node;
import io.swarmd.model.data.Home;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Optional;

/**
 * How far the move of a home has come. Pure.
 *
 * @param text such as "moves to w2: 40 MB"
 * @param isActive false if it cannot continue without a user or a node's return
 */
public record MoveState(String text, boolean isActive) {

  /** @param home one with a target */
  public static MoveState of(Home home, StoreView view) {
    Optional<Node> target = view.get(Table.NODE, home.movesTo());
    String name = NodeName.of(target, home.movesTo());
    if (NodeFitness.losesTasks(target)) {
      return new MoveState("cannot move to " + name + ", which is " + (target.filter(NodeFitness::drained).isPresent()
          ? "drained" : "down"), false);
    }
    if (view.get(Table.NODE, home.nodeId()).filter(source -> !NodeFitness.down(source)).isEmpty()) {
      return new MoveState("cannot move while " + home.nodeName() + " is down", false);
    }
    if (home.moveId().isEmpty()) {
      return new MoveState("moves to " + name + " once its tasks have stopped", true);
    }
    return new MoveState("moves to " + name + (home.progress().isEmpty() ? "" : ": " + home.progress()), true);
  }
}
