package io.swarmd.swarmctl.network.check;

import io.swarmd.api.v1.CheckedWay;
import io.swarmd.api.v1.CheckedWay.State;
import io.swarmd.api.v1.WayFault;
import io.swarmd.api.v1.WayFault.Kind;
import io.swarmd.model.encryption.TrafficEncryption;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.swarmctl.text.NameList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the likely causes of failed paths.
 *
 * @param nodes by id
 * @param tunnelled whether all traffic of the network goes through encrypted tunnels; over the internet it does anyway
 * @param dataPort the UDP port of traffic outside the tunnels
 * @param mtu the size of the largest packet that tasks may send
 */
record PathDiagnosis(Map<String, NodeAddresses> nodes, boolean tunnelled, int dataPort, int mtu) {

  /** The VXLAN overhead of each packet. */
  private static final int VXLAN_BYTES = 50;
  private static final int TUNNEL_BYTES = 130;

  private static final int DEFAULT_MTU = 1500;
  /** The usual overhead of VPNs and cloud networks. */
  private static final int TYPICAL_OVERHEAD = 100;

  /** Two nodes, in the order of their names. */
  private record Pair(NodeAddresses one, NodeAddresses other) {

    boolean has(NodeAddresses node) {
      return node.equals(one) || node.equals(other);
    }

    Stream<NodeAddresses> nodes() {
      return Stream.of(one, other);
    }

    boolean isUp() {
      return nodes().noneMatch(NodeAddresses::isDown);
    }

    @Override
    public String toString() {
      return one.name() + " and " + other.name();
    }
  }

  private record Cause(Kind kind, String advice) {}

  /** A reply takes the reverse path, so a path blocked in one direction yields no replies in either. */
  List<WayFault> of(List<CheckedWay> paths) {
    Map<Boolean, List<CheckedWay>> within = paths.stream().collect(
        Collectors.partitioningBy(path -> path.getFromNodeId().equals(path.getToNodeId())));
    Map<Pair, Set<State>> pairs = within.get(false).stream().collect(Collectors.groupingBy(
        this::pair, LinkedHashMap::new, Collectors.mapping(CheckedWay::getState, Collectors.toSet())));
    List<Pair> lost = pairs.keySet().stream().filter(pair -> pairs.get(pair).equals(Set.of(State.NO_ANSWER))).toList();
    return Stream.of(
        fault(Kind.NODE_DOWN, "these nodes are down: ", lost.stream().flatMap(Pair::nodes).filter(NodeAddresses::isDown)
            .map(NodeAddresses::name).distinct(), ". Start their swarmd again, or see its log"),
        closed(lost.stream().filter(Pair::isUp).toList(), pairs.keySet().stream().filter(Pair::isUp).toList()),
        fault(Kind.FIREWALL, "no answer ", within.get(false).stream().filter(path -> path.getState() == State.NO_ANSWER
            && pairs.get(pair(path)).size() > 1).map(PathDiagnosis::text),
                ", although packets pass in the other direction and back: "
            + "change the firewall of the second node or its task, which drops new connections"),
        fault(Kind.FIREWALL, "tasks do not reach each other within ", within.get(true).stream()
            .filter(path -> path.getState() == State.NO_ANSWER).map(CheckedWay::getToNode),
            ": change the firewall there, which drops bridged traffic"),
        fault(Kind.PACKET_SIZE, "only small packets pass ", paths.stream().filter(path -> path.getState() == State.ONLY_SMALL)
            .map(PathDiagnosis::text), ": " + sizeAdvice())).flatMap(faults -> faults).toList();
  }

  private Pair pair(CheckedWay path) {
    NodeAddresses from = nodes.get(path.getFromNodeId());
    NodeAddresses to = nodes.get(path.getToNodeId());
    return from.name().compareTo(to.name()) <= 0 ? new Pair(from, to) : new Pair(to, from);
  }

  private static String text(CheckedWay path) {
    return "from " + path.getFromNode() + " to " + path.getToNode();
  }

  /** Returns no fault if there are no names. */
  private static Stream<WayFault> fault(Kind kind, String before, Stream<String> names, String after) {
    List<String> found = names.toList();
    return found.isEmpty() ? Stream.empty()
        : Stream.of(WayFault.newBuilder().setKind(kind).setText(before + NameList.of(found) + after).build());
  }

  private String sizeAdvice() {
    int needed = mtu + (tunnelled ? TUNNEL_BYTES : VXLAN_BYTES);
    int smaller = needed > DEFAULT_MTU ? DEFAULT_MTU : needed - TYPICAL_OVERHEAD;
    return "let packets of " + needed + " bytes pass between the machines, or recreate the network with \"--opt "
        + "com.docker.network.driver.mtu=" + smaller + "\", as the MTU of an existing network cannot be changed";
  }

  /** Groups pairs of nodes without any connection by the cause. */
  private Stream<WayFault> closed(List<Pair> lost, List<Pair> all) {
    return lost.stream().collect(Collectors.groupingBy(this::cause, LinkedHashMap::new, Collectors.toList())).entrySet().stream()
        .map(each -> WayFault.newBuilder().setKind(each.getKey().kind())
            .setText(subject(each.getValue(), all) + ": " + each.getKey().advice()).build());
  }

  /** Names single nodes instead of all their pairs where that says the same. */
  private static String subject(List<Pair> lost, List<Pair> all) {
    if (lost.size() == all.size() && lost.size() > 1) {
      return "no packets pass between any two nodes";
    }
    List<NodeAddresses> cutOff = lost.stream().flatMap(Pair::nodes).distinct()
        .filter(node -> count(lost, node) > 1 && count(lost, node) == count(all, node)).toList();
    List<String> others = lost.stream().filter(pair -> cutOff.stream().noneMatch(pair::has)).map(Pair::toString).toList();
    return Stream.of(
            cutOff.isEmpty() ? "" : "nothing passes from or to " + NameList.of(cutOff.stream().map(NodeAddresses::name).toList()),
            others.isEmpty() ? "" : "no packets pass between " + NameList.of(others))
        .filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
  }

  private static long count(Collection<Pair> pairs, NodeAddresses node) {
    return pairs.stream().filter(pair -> pair.has(node)).count();
  }

  private Cause cause(Pair pair) {
    boolean sameSite = pair.one().site().equals(pair.other().site());
    if (sameSite && !tunnelled && !TrafficEncryption.isUsed(pair.one().node(), pair.other().node())) {
      return new Cause(Kind.PORT_CLOSED, "open UDP port " + dataPort
          + (pair.nodes().anyMatch(NodeAddresses::isDockerEngine) ? ", and for Docker Engines port 7946 (TCP and UDP)," : "")
          + " in the firewalls there. If it is open, others may not reach the address in the label "
          + NetworkLabels.ADDRESS + ": choose another one with --data-path-addr");
    }
    Optional<NodeAddresses> without = pair.nodes().filter(node -> node.missingTunnel().isPresent()).findFirst();
    if (without.isPresent()) {
      return new Cause(sameSite ? Kind.NO_TUNNEL : Kind.NAT, (sameSite ? "" : "a router translates their addresses, and ")
          + without.get().name() + " has no encrypted tunnel (" + without.get().missingTunnel().get() + ")");
    }
    if (sameSite || pair.nodes().anyMatch(NodeAddresses::isReachableFromOutside)) {
      return new Cause(Kind.PORT_CLOSED, "open UDP port " + tunnelPorts(pair.nodes()) + " in the firewalls there");
    }
    List<NodeAddresses> relays = relays();
    return relays.isEmpty()
        ? new Cause(Kind.NAT, "they are behind different routers. Label a node that both reach with "
            + KnownLabels.RELAY
            + "=true, or have one router forward a port, and start the swarmd behind it with --tunnel-addr HOST:PORT")
        : new Cause(Kind.PORT_CLOSED, "they are behind different routers, and others forward their packets. Open UDP port "
            + tunnelPorts(relays.stream()) + " in the firewalls of "
            + NameList.of(relays.stream().map(NodeAddresses::name).toList()));
  }

  private static String tunnelPorts(Stream<NodeAddresses> nodes) {
    return nodes.map(NodeAddresses::tunnelPort).distinct().map(port -> Integer.toString(port))
        .collect(Collectors.joining(" and "));
  }

  /** Returns the nodes that forward packets between sites. */
  private List<NodeAddresses> relays() {
    List<NodeAddresses> able = nodes.values().stream().filter(NodeAddresses::canForward).toList();
    List<NodeAddresses> chosen = able.stream().filter(NodeAddresses::isRelay).toList();
    return chosen.isEmpty() ? able.stream().filter(NodeAddresses::isManager).toList() : chosen;
  }
}
