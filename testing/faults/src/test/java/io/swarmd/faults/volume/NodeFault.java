package io.swarmd.faults.volume;

import java.util.List;
import java.util.function.Consumer;

/**
 * A fault of a storage node, which lasts until it is repaired.
 *
 * @param name for reports
 */
public record NodeFault(String name, Consumer<StorageNode> begin, Consumer<StorageNode> repair) {

  public static final List<NodeFault> ALL = List.of(
      new NodeFault("node cut off", StorageNode::unplug, StorageNode::plug),
      new NodeFault("node without power", StorageNode::cutPower, StorageNode::restorePower),
      new NodeFault("node's swarmd killed", node -> node.swarmd().kill(), StorageNode::restartSwarmd),
      new NodeFault("node's swarmd paused", node -> node.swarmd().pause(), node -> node.swarmd().resume()),
      new NodeFault("driver killed", node -> node.driver().kill(), StorageNode::restartDriver),
      new NodeFault("driver paused", node -> node.driver().pause(), node -> node.driver().resume()));
}
