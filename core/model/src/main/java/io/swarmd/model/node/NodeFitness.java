package io.swarmd.model.node;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import java.util.Optional;

/** Whether a node keeps its tasks and may get new ones (orchestration sheet, 5.3, section 6 and 17). */
public final class NodeFitness {

  private NodeFitness() {}

  /** A node that is removed, down or drained loses its tasks; an unknown, disconnected or paused one keeps them. */
  public static boolean losesTasks(Optional<Node> node) {
    return node.isEmpty() || down(node.get()) || drained(node.get());
  }

  /** Whether global services have a task on the node: it is neither drained nor down. */
  public static boolean holdsGlobalTasks(Node node) {
    return !down(node) && !drained(node);
  }

  /** Whether the node gets new tasks: it is ready, active, and not about to stop. */
  public static boolean takesTasks(Node node) {
    return node.getStatus().getState() == NodeStatus.State.READY
        && node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE && !Evacuations.isStopping(node);
  }

  public static boolean down(Node node) {
    return node.getStatus().getState() == NodeStatus.State.DOWN;
  }

  /** The node is down, but its tasks may still run, and it keeps them if it returns in time. */
  public static boolean mayReturn(Node node) {
    return down(node) && node.getStatus().getSilent() && !drained(node);
  }

  /** The leader lost most nodes together with this one, and does not replace its tasks yet. */
  public static boolean held(Node node) {
    return mayReturn(node) && node.getStatus().getHeld();
  }

  public static boolean drained(Node node) {
    return node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN;
  }

  public static boolean paused(Node node) {
    return node.getSpec().getAvailability() == NodeSpec.Availability.PAUSE;
  }
}
