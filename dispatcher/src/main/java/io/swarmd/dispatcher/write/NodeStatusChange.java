package io.swarmd.dispatcher.write;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeStatus;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.ExecutorFailure;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.time.Instant;
import java.util.Optional;

/**
 * A change of a node's status (dispatch sheet, 1.6).
 *
 * @param message the reason; empty if the node is ready, unless it has no room for new tasks
 * @param address the IP address from which the node called; empty keeps the stored one
 * @param description the node's description; empty keeps the stored one
 * @param downSince since when a node is down; a node that was down already keeps its earlier time and reason
 * @param held whether the tasks of a node that goes down are not replaced yet
 */
public record NodeStatusChange(NodeStatus.State state, String message, Optional<String> address,
    Optional<NodeDescription> description, Optional<Instant> downSince, boolean held) {

  /** Writes the change if the stored node differs. */
  public static final WriteRule<NodeStatusChange> RULE = NodeStatusChange::write;

  public NodeStatusChange(NodeStatus.State state, String message, Optional<String> address,
      Optional<NodeDescription> description, Optional<Instant> downSince) {
    this(state, message, address, description, downSince, false);
  }

  public NodeStatusChange withHold(boolean hold) {
    return new NodeStatusChange(state, message, address, description, downSince, hold);
  }

  public static NodeStatusChange ready(Optional<String> address, Optional<NodeDescription> description) {
    return new NodeStatusChange(
        NodeStatus.State.READY, description.flatMap(DiskLabels::full).orElse(""), address, description, Optional.empty());
  }

  public static NodeStatusChange silent(Instant since) {
    return notReady(NodeStatus.State.DOWN, "heartbeat failure", Optional.of(since));
  }

  public static NodeStatusChange neverReturned(Instant since) {
    return notReady(NodeStatus.State.DOWN, "heartbeat failure for node in \"unknown\" state", Optional.of(since));
  }

  public static NodeStatusChange leadershipChanged() {
    return notReady(NodeStatus.State.UNKNOWN,
        "Node moved to \"unknown\" state due to leadership change in cluster", Optional.empty());
  }

  private static NodeStatusChange notReady(NodeStatus.State state, String message, Optional<Instant> downSince) {
    return new NodeStatusChange(state, message, Optional.empty(), Optional.empty(), downSince);
  }

  /** A node that closed its session on purpose has reported a better reason than its missing heartbeats. */
  public NodeStatusChange withReasonOf(Optional<Node> node) {
    String reason = node.map(Node::getDescription).flatMap(ExecutorFailure::of).orElse(message);
    return new NodeStatusChange(state, reason, address, description, downSince, held);
  }

  /** Combines this change with a later one. A description and an address are kept if the later one has none. */
  public NodeStatusChange then(NodeStatusChange later) {
    return new NodeStatusChange(later.state, later.message, later.address.or(() -> address),
        later.description.or(() -> description), later.downSince, later.held);
  }

  /** The node to store; empty if nothing has changed. */
  private Optional<Node> applyTo(Node stored) {
    boolean wasDown = state == NodeStatus.State.DOWN && stored.getStatus().getState() == NodeStatus.State.DOWN;
    NodeStatus.Builder status = stored.getStatus().toBuilder().setState(state);
    if (!wasDown || status.getMessage().isEmpty()) {
      status.setMessage(message);
    }
    if (!wasDown) {
      status.setSilent(state == NodeStatus.State.DOWN).setHeld(held);
    }
    address.ifPresent(status::setAddr);
    if (downSince.isEmpty()) {
      status.clearDownSince();
    } else if (!wasDown || !status.hasDownSince()) {
      status.setDownSince(WireTime.timestamp(downSince.get()));
    }
    Node.Builder next = stored.toBuilder().setStatus(status);
    description.ifPresent(next::setDescription);
    Node changed = next.build();
    return changed.equals(stored) ? Optional.empty() : Optional.of(changed);
  }

  private static boolean write(Transaction transaction, String nodeId, NodeStatusChange change) {
    Optional<Node> stored = transaction.get(Table.NODE, nodeId);
    stored.flatMap(change::applyTo).ifPresent(node -> transaction.update(Table.NODE, node));
    return stored.isPresent();
  }
}
