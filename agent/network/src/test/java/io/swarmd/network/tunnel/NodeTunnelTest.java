package io.swarmd.network.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.TunnelAdmission;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.Cluster;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.FakeNamespace;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.state.ClusterNetworks;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTunnelTest {

  private static final IpAddress ADDRESS = IpAddress.parse("100.64.0.1").orElseThrow();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final FakeKernel kernel = new FakeKernel();
  private final FakeWireGuard wireGuard = new FakeWireGuard();
  private final FakeNamespace inside = kernel.create("tunnel");
  private int mtu = 1500;
  private int reports;
  @TempDir
  private Path directory;
  private NodeTunnel tunnel;

  @BeforeEach
  void open() {
    tunnel = another();
    tunnel.configure(Node.newBuilder().setTunnel(
        TunnelAdmission.newBuilder().setAddress(ADDRESS.toString())).build());
  }

  private NodeTunnel another() {
    NodeTunnel made = new NodeTunnel(environment, "n1", kernel, "tunnel", wireGuard.settings(directory.resolve("report")),
        () -> mtu,
        () -> reports++);
    made.open();
    return made;
  }

  private static ClusterNetworks state(NetworkNode... nodes) {
    Cluster cluster = new Cluster();
    List.of(nodes).forEach(cluster::node);
    return cluster.state();
  }

  /** Lets a peer receive data without an answer until it counts as unreachable. */
  private void silence(int peer) {
    for (int look = 0; look < 6; look++) {
      wireGuard.device().exchange(FakeWireGuard.key(peer), 0, 148);
      environment.runFor(Duration.ofSeconds(5));
      tunnel.watch();
    }
  }

  @Test
  void mtuAllowsForWireGuardOverhead() {
    assertThat(inside.read()).contains(new LinkAddress("wg0", ADDRESS, 32))
        .anySatisfy(object -> assertThat(object).isInstanceOfSatisfying(Link.class,
            link -> assertThat(link.mtu()).isEqualTo(1420)));
    assertThat(tunnel.uplink().orElseThrow().underlay().address()).isEqualTo(ADDRESS);
  }

  /** Machines of one site may use larger packets than the internet. */
  @Test
  void largePacketsStayWithinTheSite() {
    mtu = 9001;
    tunnel.repair();
    tunnel.update(state(Sites.open(1), Sites.relay(2), Sites.behind("203.0.113.1", 5)));

    assertThat(inside.read()).filteredOn(Route.class::isInstance).containsExactlyInAnyOrder(
        new Route(100, Subnet.parse("0.0.0.0/0").orElseThrow(), Optional.empty(), "wg0", 65_520),
        new Route(Route.MAIN, Subnet.parse("0.0.0.0/0").orElseThrow(), Optional.empty(), "wg0", 1420),
        new Route(Route.MAIN, Subnet.parse("100.64.0.2/32").orElseThrow(), Optional.empty(), "wg0"));
  }

  @Test
  @Tag("encrypted-networks-13")
  void aRestartChangesNothing() {
    tunnel.update(state(Sites.open(1), Sites.relay(2), Sites.relay(3)));
    silence(2);
    TunnelReport before = tunnel.report().orElseThrow();
    assertThat(before.getUnreachableNodeIdsList()).containsExactly("n2");
    int changes = wireGuard.device().changes();
    tunnel.close();
    inside.changes();

    NodeTunnel next = another();

    assertThat(next.uplink().map(uplink -> uplink.underlay().address())).contains(ADDRESS);
    assertThat(next.report()).contains(before);
    next.update(state(Sites.open(1), Sites.relay(2), Sites.relay(3)));
    assertThat(wireGuard.device().changes()).isEqualTo(changes);
    assertThat(inside.changes()).isEmpty();
  }

  @Test
  @Tag("encrypted-networks-24")
  void restoresDeletedPeerWithLastEndpoint() {
    NetworkNode caller = Sites.behind("203.0.113.1", 5);
    tunnel.update(state(Sites.open(1), caller));
    TunnelPeer peer = wireGuard.device().settings().getFirst();
    TunnelPeer heard = new TunnelPeer(peer.key(), Optional.of(new InetSocketAddress("203.0.113.1", 4711)), false,
        peer.addresses());
    wireGuard.device().change(Set.of(), Set.of(heard));
    assertThat(tunnel.watch()).isZero();
    wireGuard.device().change(Set.of(peer.key()), Set.of());

    assertThat(tunnel.watch()).isEqualTo(1);

    assertThat(wireGuard.device().settings()).containsExactly(heard);
  }

  @Test
  @Tag("encrypted-networks-25")
  void recreatesDeletedInterfaceWithNewKey() {
    tunnel.update(state(Sites.open(1), Sites.relay(2)));
    int before = reports;
    inside.change(List.of(new Link("wg0", 0, Optional.empty(), Optional.empty())), List.of());

    tunnel.watch();

    assertThat(inside.read()).contains(new LinkAddress("wg0", ADDRESS, 32));
    assertThat(wireGuard.device().settings()).hasSize(1);
    assertThat(tunnel.report().orElseThrow().getPublicKey()).isEqualTo(FakeWireGuard.key(2).bytes());
    assertThat(reports).isEqualTo(before + 1);
  }

  @Test
  @Tag("encrypted-networks-16")
  void aKeyThatAnotherNodeHasIsReplaced() {
    Node.Builder refused = Node.newBuilder();
    refused.getTunnelBuilder().setAddress(ADDRESS.toString()).setRefusal("node n2 has the same key");
    refused.getDescriptionBuilder().setTunnel(tunnel.report().orElseThrow());

    tunnel.configure(refused.build());
    tunnel.configure(refused.build());

    assertThat(tunnel.report().orElseThrow().getPublicKey()).isEqualTo(FakeWireGuard.key(2).bytes());
  }

  @Test
  @Tag("encrypted-networks-18")
  void reportsTunnelFailureUntilResolved() {
    tunnel.erase();
    wireGuard.reject("port 51820 is in use");
    NodeTunnel late = another();
    assertThat(late.missing()).isEqualTo("port 51820 is in use");
    assertThat(late.report()).isEmpty();

    wireGuard.reject("");
    late.repair();

    assertThat(late.missing()).isEmpty();
    assertThat(late.report()).isPresent();
  }

  @Test
  void onlyRelaysForward() {
    tunnel.update(state(Sites.open(1)));
    assertThat(inside.setting("ipv4/ip_forward")).isEqualTo("0");

    tunnel.update(state(Sites.relay(1)));

    assertThat(inside.setting("ipv4/ip_forward")).isEqualTo("1");
  }

  @Test
  void nodesThatManagersReportAsDownAreNotCalledUnreachable() {
    tunnel.update(state(Sites.open(1), Sites.relay(2).toBuilder().setReady(false).build()));

    silence(2);

    assertThat(tunnel.report().orElseThrow().getUnreachableNodeIdsList()).isEmpty();
  }

  @Test
  void silenceMeansNothingWhileOthersDoNotKnowThisNodesKey() {
    NetworkNode.Builder own = Sites.open(1).toBuilder();
    own.getTunnelBuilder().setPublicKey(FakeWireGuard.key(9).bytes());
    tunnel.update(state(own.build(), Sites.relay(2)));

    silence(2);

    assertThat(tunnel.report().orElseThrow().getUnreachableNodeIdsList()).isEmpty();
  }
}
