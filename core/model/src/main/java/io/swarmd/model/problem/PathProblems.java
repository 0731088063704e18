package io.swarmd.model.problem;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.Problem;
import io.swarmd.model.encryption.TrafficEncryption;
import io.swarmd.model.node.DataPathPort;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.node.PathFault;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Broken paths between ready nodes: one problem for each pair, whichever of the two reports it. Pure. */
public final class PathProblems {

  public static final String KIND = "path";

  private PathProblems() {}

  public static List<Problem> of(Collection<Node> nodes) {
    Map<String, Node> ready = nodes.stream().filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
        .collect(Collectors.toMap(Node::getId, node -> node));
    Map<List<String>, PathFault> pairs = new HashMap<>();
    ready.forEach((id, node) -> PathFault.reportedBy(node).forEach((otherId, fault) -> {
      if (ready.containsKey(otherId)) {
        pairs.merge(Stream.of(id, otherId).sorted().toList(), fault, BinaryOperator.minBy(Comparator.naturalOrder()));
      }
    }));
    return pairs.keySet().stream().map(ids -> problem(ready.get(ids.getFirst()), ready.get(ids.getLast()), pairs.get(ids)))
        .sorted(Comparator.comparing(Problem::getId)).toList();
  }

  private static Problem problem(Node one, Node other, PathFault fault) {
    String names = Stream.of(one, other).map(NodeName::of).sorted().collect(Collectors.joining(" and "));
    String advice = fault == PathFault.MTU ? "check the MTU of both machines and of the network between them"
        : "check that UDP port " + ports(one, other, fault) + " is open in both directions";
    return ProblemRules.of(KIND, KIND + " " + one.getId() + " " + other.getId(), names, fault.symptom() + "; " + advice).build();
  }

  private static String ports(Node one, Node other, PathFault fault) {
    boolean haveTunnels = one.getDescription().hasTunnel() && other.getDescription().hasTunnel();
    if (haveTunnels && (fault == PathFault.TUNNEL || TrafficEncryption.isUsed(one, other))) {
      return tunnelPorts(one, other);
    }
    return Integer.toString(DataPathPort.of(one.getVXLANUDPPort()));
  }

  /** Returns the UDP port of the tunnels of two nodes, or both ports if they differ. */
  public static String tunnelPorts(Node one, Node other) {
    return Stream.of(one, other).map(node -> Integer.toString(node.getDescription().getTunnel().getPort())).distinct()
        .collect(Collectors.joining(" or "));
  }
}
