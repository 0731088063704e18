package io.swarmd.swarmd.repair;

import io.swarmd.api.Node;
import io.swarmd.api.RaftMemberStatus;
import java.util.List;

/** When a manager may give up its store. Pure. */
final class MajorityRule {
  private MajorityRule() {}

  /**
   * Whether the others are a majority without the node. If the leader still reaches the node, it has not noticed the stop yet, or
   * the caller is a clone.
   *
   * @param managers as the leader lists them
   */
  static boolean allowsRepair(List<Node> managers, String nodeId) {
    List<Node> members = managers.stream().filter(node -> node.getManagerStatus().getRaftId() != 0).toList();
    List<String> reachable = members.stream()
        .filter(node -> node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.REACHABLE)
        .map(Node::getId).toList();
    return !reachable.contains(nodeId) && 2 * reachable.size() > members.size();
  }
}
