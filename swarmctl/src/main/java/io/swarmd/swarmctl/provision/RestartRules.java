package io.swarmd.swarmctl.provision;

import io.swarmd.api.Node;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** When nodes may restart. Pure. */
record RestartRules(SwarmFacts swarm) {

  private static final int MIN_MANAGERS_TO_SPARE_ONE = 3;

  /** Nodes that are out of service anyway, then managers, workers, and the leader, so that it changes only once. */
  List<Node> order(Collection<String> nodeIds) {
    return swarm.nodes().stream().filter(node -> nodeIds.contains(node.getId()))
        .sorted(Comparator.comparing(SwarmFacts::isReady).thenComparing(node -> node.getManagerStatus().getLeader())
            .thenComparing(node -> !node.hasManagerStatus()).thenComparing(node -> NodeName.of(node))).toList();
  }

  /** How many other workers are down. */
  long absentWorkers(String nodeId) {
    return swarm.nodes().stream()
        .filter(node -> !node.getId().equals(nodeId) && !node.hasManagerStatus() && !SwarmFacts.isReady(node)).count();
  }

  /** Why the managers cannot be upgraded to the release one at a time. */
  Optional<String> largerStep(Release target) {
    return voters().stream().filter(node -> Release.of(node.getDescription()).isPresent())
        .min(Comparator.comparing(node -> Release.of(node.getDescription()).orElseThrow()))
        .flatMap(oldest -> largerStep(oldest, target).map(advice -> "manager " + NodeName.of(oldest) + ": " + advice));
  }

  static Optional<String> largerStep(Node node, Release target) {
    return Release.of(node.getDescription()).flatMap(running -> running.largerStepAdvice(target));
  }

  /** A demoted manager votes until it has left the Raft group. */
  private List<Node> voters() {
    return swarm.nodes().stream().filter(Node::hasManagerStatus).toList();
  }

  private static boolean isReachable(Node node) {
    return node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.REACHABLE;
  }

  /** Why the node must not stop now. */
  Optional<String> quorumRisk(String nodeId) {
    List<Node> voters = voters();
    List<String> missing = voters.stream().filter(node -> !node.getId().equals(nodeId))
        .filter(node -> !isReachable(node) || Evacuations.isStopping(node)).map(NodeName::of).sorted().toList();
    if (missing.isEmpty() || swarm.node(nodeId).filter(RestartRules::isReachable).isEmpty()
        || voters.size() - missing.size() - 1 > voters.size() / 2) {
      return Optional.empty();
    }
    return Optional.of("the swarm would lose its quorum: first start or demote " + String.join(", ", missing));
  }

  Optional<String> pause(Collection<String> nodeIds) {
    List<Node> voters = voters();
    if (voters.size() >= MIN_MANAGERS_TO_SPARE_ONE || voters.stream().map(Node::getId).noneMatch(nodeIds::contains)) {
      return Optional.empty();
    }
    return Optional.of("with " + (voters.size() == 1 ? "one manager" : "two managers")
        + ", the swarm accepts no commands and moves no tasks while a manager restarts");
  }
}
