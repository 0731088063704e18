package io.swarmd.swarmctl.network.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.CheckedWay;
import io.swarmd.api.v1.CheckedWay.State;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.api.v1.WayFault;
import io.swarmd.api.v1.WayFault.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

/** The causes derived from probe results and node properties. */
class PathDiagnosisTest {

  private final Map<String, NodeAddresses> nodes = new LinkedHashMap<>();

  private Node.Builder node(String name, String seenAt) {
    Node.Builder node = Node.newBuilder().setId(name);
    node.getStatusBuilder().setState(NodeStatus.State.READY).setAddr(seenAt);
    node.getDescriptionBuilder().setHostname(name).getEngineBuilder().putLabels("executor", "process");
    return node;
  }

  private void add(Node.Builder node) {
    nodes.put(node.getId(), new NodeAddresses(node.getId(), node.build()));
  }

  /** Adds nodes of one site with plain networks. */
  private void add(String... names) {
    for (String name : names) {
      add(node(name, "10.0.0." + (nodes.size() + 1)));
    }
  }

  /** Adds a node with a tunnel that has this address itself, while managers see it at another. */
  private Node.Builder withTunnel(String name, String own, String seenAt) {
    Node.Builder node = node(name, seenAt);
    node.getDescriptionBuilder().setTunnel(TunnelReport.newBuilder().setPort(51820).addOwnAddresses(own));
    node.getTunnelBuilder().setPublicKey(ByteString.copyFromUtf8(name));
    return node;
  }

  private List<WayFault> faults(boolean tunnelled, State bad, BiPredicate<String, String> isBad) {
    List<CheckedWay> ways = new ArrayList<>();
    for (String from : nodes.keySet()) {
      for (String to : nodes.keySet()) {
        if (!from.equals(to)) {
          ways.add(CheckedWay.newBuilder().setFromNodeId(from).setToNodeId(to).setFromNode(from).setToNode(to)
              .setState(isBad.test(from, to) ? bad : State.CARRIES).build());
        }
      }
    }
    return new PathDiagnosis(nodes, tunnelled, 4789, tunnelled ? 1370 : 1450).of(ways);
  }

  private static BiPredicate<String, String> between(String one, String other) {
    return (from, to) -> from.equals(one) && to.equals(other) || from.equals(other) && to.equals(one);
  }

  private static void assertFault(List<WayFault> faults, Kind kind, String... parts) {
    assertThat(faults).singleElement().satisfies(fault -> {
      assertThat(fault.getKind()).isEqualTo(kind);
      assertThat(fault.getText()).contains(parts);
    });
  }

  @Test
  void workingPathsHaveNoFault() {
    add("a", "b", "c");
    assertThat(faults(false, State.NO_ANSWER, (from, to) -> false)).isEmpty();
  }

  @Test
  void isolatedNodeHasClosedPort() {
    add("a", "b", "c");
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> from.equals("c") || to.equals("c")), Kind.PORT_CLOSED,
        "nothing passes from or to c: open UDP port 4789");
  }

  @Test
  void portMayBeClosedBetweenTwoNodesOrEverywhere() {
    add("a", "b", "c", "d");
    assertFault(faults(false, State.NO_ANSWER, between("a", "c")), Kind.PORT_CLOSED, "no packets pass between a and c: open UDP");
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> true), Kind.PORT_CLOSED, "no packets pass between any two nodes: ");
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> "ab".contains(from) != "ab".contains(to)), Kind.PORT_CLOSED,
        "no packets pass between a and c, a and d, b and c, b and d: ");
  }

  @Test
  void dockerEngineNeedsItsGossipPortToo() {
    add("a", "b");
    Node.Builder engine = node("e", "10.0.0.9");
    engine.getDescriptionBuilder().clearEngine();
    add(engine);
    assertFault(faults(false, State.NO_ANSWER, between("a", "e")), Kind.PORT_CLOSED, "4789", "7946 (TCP and UDP)");
  }

  @Test
  void downNodeExplainsAllItsPaths() {
    add("a", "b");
    Node.Builder down = node("c", "10.0.0.9");
    down.getStatusBuilder().setState(NodeStatus.State.DOWN);
    add(down);
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> from.equals("c") || to.equals("c")), Kind.NODE_DOWN,
        "these nodes are down: c. ");
  }

  @Test
  void oneWayFailureIndicatesFirewall() {
    add("a", "b");
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> from.equals("a")), Kind.FIREWALL,
        "no answer from a to b, ", "firewall");
  }

  @Test
  void tasksOfOneNodeDependOnItsOwnFirewall() {
    add("a");
    CheckedWay within = CheckedWay.newBuilder().setFromNodeId("a").setToNodeId("a").setFromNode("a").setToNode("a")
        .setState(State.NO_ANSWER).build();
    assertFault(new PathDiagnosis(nodes, false, 4789, 1450).of(List.of(within)), Kind.FIREWALL, "within a: ", "firewall");
  }

  @Test
  void largePacketsNeedASmallerNetworkMtu() {
    add("a", "b");
    assertFault(faults(false, State.ONLY_SMALL, (from, to) -> from.equals("a")), Kind.PACKET_SIZE,
        "from a to b: let packets of 1500 bytes pass", "com.docker.network.driver.mtu=1400");
    assertFault(faults(true, State.ONLY_SMALL, (from, to) -> true), Kind.PACKET_SIZE, "1500 bytes");
  }

  @Test
  void encryptedNetworkUsesThePortOfTheTunnels() {
    add(withTunnel("a", "10.0.0.1", "10.0.0.1"));
    add(withTunnel("b", "10.0.0.2", "10.0.0.2"));
    assertFault(faults(true, State.NO_ANSWER, (from, to) -> true), Kind.PORT_CLOSED,
        "no packets pass between a and b: open UDP port 51820");
  }

  @Test
  void nodesBehindDifferentRoutersNeedARelay() {
    add(withTunnel("a", "10.0.0.1", "198.51.100.1"));
    add(withTunnel("b", "10.0.0.1", "198.51.100.2"));
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> true), Kind.NAT, "swarmd.relay=true", "--tunnel-addr HOST:PORT");
  }

  @Test
  void relaysNeedAnOpenPort() {
    add(withTunnel("a", "10.0.0.1", "198.51.100.1"));
    add(withTunnel("b", "10.0.0.1", "198.51.100.2"));
    add(withTunnel("m", "198.51.100.3", "198.51.100.3").setRole(NodeRole.MANAGER));
    assertFault(faults(false, State.NO_ANSWER, between("a", "b")), Kind.PORT_CLOSED, "Open UDP port 51820 in the firewalls of m");

    Node.Builder relay = withTunnel("r", "198.51.100.4", "198.51.100.4");
    relay.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.relay", "true");
    add(relay);
    assertFault(faults(false, State.NO_ANSWER, between("a", "b")), Kind.PORT_CLOSED, "Open UDP port 51820 in the firewalls of r");
  }

  @Test
  void nodeOutsideNeedsAnOpenPortForThoseBehindARouter() {
    add(withTunnel("a", "198.51.100.1", "198.51.100.1"));
    add(withTunnel("b", "10.0.0.1", "198.51.100.2"));
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> true), Kind.PORT_CLOSED, "open UDP port 51820");
  }

  @Test
  void nodesBehindOneRouterReachEachOtherDirectly() {
    add(withTunnel("a", "10.0.0.1", "198.51.100.1"));
    add(withTunnel("b", "10.0.0.2", "198.51.100.1"));
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> true), Kind.PORT_CLOSED, "open UDP port 4789");
  }

  @Test
  void nodeWithRejectedKeyHasNoTunnel() {
    add(withTunnel("a", "10.0.0.1", "10.0.0.1"));
    Node.Builder copy = withTunnel("b", "10.0.0.2", "10.0.0.2");
    copy.getTunnelBuilder().setRefusal("node a has the same key");
    add(copy);
    assertFault(faults(true, State.NO_ANSWER, (from, to) -> true), Kind.NO_TUNNEL,
        "b has no encrypted tunnel (node a has the same key)");
  }

  @Test
  void nodeWithoutTunnelReachesNoOtherSite() {
    Node.Builder old = node("a", "198.51.100.1");
    old.getDescriptionBuilder().getEngineBuilder().putLabels("swarmd.network.address", "10.0.0.1")
        .putLabels("swarmd.network.encrypted.missing", "the kernel has no WireGuard");
    add(old);
    add(withTunnel("b", "198.51.100.2", "198.51.100.2"));
    assertFault(faults(false, State.NO_ANSWER, (from, to) -> true), Kind.NAT,
        "a has no encrypted tunnel (the kernel has no WireGuard)");
  }
}
