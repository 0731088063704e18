package io.swarmd.controlapi.status;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.MachineRoutes;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.UnavailablePorts;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.NodeAlerts;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusRules;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The problems that follow from what nodes report about their machines' networks. Pure. */
public final class NetworkStatuses {

  private static final int MAX_LISTED_PORTS = 5;

  private NetworkStatuses() {}

  public static Stream<ObjectStatus> of(Collection<Node> nodes, Collection<Network> networks) {
    return Stream.of(faults(nodes), unavailablePorts(nodes), overlaps(nodes, networks)).flatMap(statuses -> statuses);
  }

  /** The only node of a swarm needs no address. */
  private static Stream<ObjectStatus> faults(Collection<Node> nodes) {
    return nodes.stream().filter(node -> !NodeFitness.down(node)).flatMap(node ->
        node.getDescription().getNetwork().getFaultsList().stream()
            .filter(fault -> nodes.size() > 1 || fault.getCode() != NetworkFault.Code.ADDRESS_MISSING)
            .collect(Collectors.groupingBy(NetworkFault::getCodeValue, TreeMap::new, Collectors.toList()))
            .values().stream().map(faults -> ofOneCode(node, faults)));
  }

  private static ObjectStatus ofOneCode(Node node, List<NetworkFault> faults) {
    String text = faults.stream().map(NetworkFault::getText).collect(Collectors.joining("; "));
    ObjectStatus.Builder status = StateName.NETWORK_PROBLEM.with(ObjectStatus.Level.WARNING, text)
        .setNextStep(ProblemRules.line(faults.getFirst().getNextStep()));
    return NodeAlerts.withOwnAlert(node, status, "network-" + faults.getFirst().getCodeValue(),
        "has a network problem: " + text);
  }

  private static Stream<ObjectStatus> unavailablePorts(Collection<Node> nodes) {
    return nodes.stream().filter(node -> !NodeFitness.down(node)).flatMap(node -> UnavailablePorts.reportedBy(node).stream()
        .collect(Collectors.groupingBy(port -> UnavailablePorts.holder(node, port).orElseThrow(), TreeMap::new,
            Collectors.toList()))
        .entrySet().stream().map(held -> ofOneHolder(node, held.getKey(), held.getValue())));
  }

  private static ObjectStatus ofOneHolder(Node node, UnavailablePorts.Holder holder, List<PortRange> ports) {
    String text = "does not answer on published " + (ports.size() == 1 ? "port " : "ports ")
        + ports.stream().limit(MAX_LISTED_PORTS).map(PortRange::toString).collect(Collectors.joining(", "))
        + (ports.size() > MAX_LISTED_PORTS ? " and more: " : ": ") + holder.cause();
    return NodeAlerts.withOwnAlert(node, StateName.NETWORK_PROBLEM.with(ObjectStatus.Level.WARNING, text)
        .setNextStep(holder.nextStep()), "ports-" + holder.name().toLowerCase(Locale.ROOT), text);
  }

  private static Stream<ObjectStatus> overlaps(Collection<Node> nodes, Collection<Network> networks) {
    Map<Subnet, String> routes = new TreeMap<>(Comparator.comparing(Subnet::prefixLength).thenComparing(Subnet::base));
    for (Node node : nodes) {
      MachineRoutes.of(node.getDescription().getNetwork())
          .forEach(route -> routes.merge(route, NodeName.of(node), BinaryOperator.minBy(String::compareTo)));
    }
    return networks.stream().flatMap(network -> MachineRoutes.overlap(network, routes.keySet()).stream().map(overlap -> {
      String text = overlapText(overlap, routes.get(overlap.route()));
      String name = network.getSpec().getAnnotations().getName();
      return StateName.OVERLAPPING.of(ProblemRules.of(StatusRules.NETWORK, network.getId(), name, text).build(),
          NextStep.CHANGE_SUBNET.text());
    }));
  }

  public static String overlapText(MachineRoutes.Overlap overlap, String machine) {
    return "overlaps the route " + overlap.route() + " of " + machine + ": its tasks cannot reach machines in "
        + overlap.subnet();
  }
}
