package io.swarmd.swarmctl.provision;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.node.DataPathPort;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.KnownSwarm;
import io.swarmd.swarmctl.lookup.ClusterLookup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The swarm that machines join. */
record SwarmFacts(Cluster cluster, List<Node> nodes) {

  /** One that has yet to be created. */
  static final SwarmFacts NONE = new SwarmFacts(Cluster.getDefaultInstance(), List.of());

  static SwarmFacts read(Invocation manager) {
    return new SwarmFacts(ClusterLookup.of(manager), manager.listNodes());
  }

  /** Without the nodes that a restored swarm has lost, whose names and addresses the new machines may have. */
  SwarmFacts withoutLostNodes(List<MachineFacts> machines) {
    return new SwarmFacts(cluster, nodes.stream()
        .filter(node -> isReady(node) || machines.stream().anyMatch(machine -> machine.nodeId().equals(node.getId()))).toList());
  }

  boolean exists() {
    return !id().isEmpty();
  }

  String id() {
    return cluster.getId();
  }

  String workerToken() {
    return cluster.getRootCa().getJoinTokens().getWorker();
  }

  String dataPathPort() {
    return Integer.toString(DataPathPort.of(cluster.getVXLANUDPPort()));
  }

  Optional<Node> node(String id) {
    return nodes.stream().filter(node -> node.getId().equals(id)).findFirst();
  }

  /** For a context: of the machines that are still nodes, the first entry for each node and each address. */
  KnownSwarm known(List<KnownSwarm.Member> machines) {
    List<KnownSwarm.Member> kept = new ArrayList<>();
    for (KnownSwarm.Member machine : machines) {
      if (node(machine.nodeId()).isPresent() && kept.stream()
          .noneMatch(other -> other.nodeId().equals(machine.nodeId()) || other.address().equals(machine.address()))) {
        kept.add(machine);
      }
    }
    kept.sort(Comparator.comparing(machine -> !isManager(node(machine.nodeId()).orElseThrow())));
    return new KnownSwarm(id(), List.copyOf(kept));
  }

  String joinAddress() {
    return nodes.stream().filter(node -> node.getManagerStatus().getLeader()).map(node -> node.getManagerStatus().getAddr())
        .findFirst().orElseThrow(() -> new CommandException("the swarm has no leader: see 'swarmctl health'"));
  }

  List<String> reachableManagers() {
    return nodes.stream().map(Node::getManagerStatus)
        .filter(status -> status.getLeader() || status.getReachability() == RaftMemberStatus.Reachability.REACHABLE)
        .map(status -> status.getAddr()).toList();
  }

  List<IpAddress> addresses() {
    return nodes.stream().flatMap(node -> address(node).stream()).toList();
  }

  static Optional<IpAddress> address(Node node) {
    return IpAddress.parse(node.getManagerStatus().getAddr().replaceAll(":\\d+$|[\\[\\]]", ""))
        .or(() -> IpAddress.parse(node.getStatus().getAddr()));
  }

  static boolean isManager(Node node) {
    return node.getSpec().getDesiredRole() == NodeRole.MANAGER;
  }

  static boolean isReady(Node node) {
    return node.getStatus().getState() == NodeStatus.State.READY && (!isManager(node)
        || node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.REACHABLE);
  }

  /** Omits the tokens. */
  @Override
  public String toString() {
    return "swarm " + id();
  }
}
