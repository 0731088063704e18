package io.swarmd.network.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.Cluster;
import io.swarmd.network.state.ClusterNetworks;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeerPlanTest {

  private static ClusterNetworks state(NetworkNode... nodes) {
    Cluster cluster = new Cluster();
    for (NetworkNode node : nodes) {
      cluster.node(node);
    }
    return cluster.state();
  }

  private static Map<String, TunnelPeer> peers(int node, ClusterNetworks state) {
    return PeerPlan.of("n" + node, state, PublicPeers.NONE).peers().orElseThrow();
  }

  private static IpAddress inner(int number) {
    return IpAddress.parse("100.64.0." + number).orElseThrow();
  }

  @Test
  @Tag("encrypted-networks-2")
  void plainNetworksNeedNoPeersInTheSameSite() {
    Cluster cluster = new Cluster().node(Sites.open(5)).node(Sites.open(6)).with(Cluster.network(7))
        .task(7, "web", "n6", 6, true);

    assertThat(peers(5, cluster.state())).isEmpty();
  }

  @Test
  void publicPeersAreKeptAliveOnceTheyAreEncrypted() {
    PublicPeers modes = new PublicPeers(Map.of("n6", PublicPeers.Mode.CLEAR, "n7", PublicPeers.Mode.ENCRYPTED));
    PeerPlan plan = PeerPlan.of("n5", state(Sites.open(5), Sites.open(6), Sites.open(7)), modes);

    assertThat(plan.peers().orElseThrow().get("n6").keepAlive()).isFalse();
    assertThat(plan.peers().orElseThrow().get("n7").keepAlive()).isTrue();
    assertThat(plan.isUsed(Sites.open(6))).as("may need a relay").isFalse();
    assertThat(plan.isUsed(Sites.open(7))).as("may need a relay").isTrue();
  }

  @Test
  @Tag("encrypted-networks-29")
  void membersOfAnEncryptedNetworkArePeersUntilTheirLastTaskLeaves() {
    Cluster cluster = new Cluster().node(Sites.open(5)).node(Sites.open(6)).node(Sites.open(7)).with(Cluster.encrypted(7));
    assertThat(peers(5, cluster.state())).isEmpty();

    cluster.task(7, "web", "n6", 6, true);

    assertThat(peers(5, cluster.state())).containsExactly(Map.entry("n6", new TunnelPeer(FakeWireGuard.key(6),
        Optional.of(new InetSocketAddress("192.0.2.6", 51820)), false, Set.of(inner(6)))));
  }

  @Test
  @Tag("encrypted-networks-6")
  void nodeBehindNatInitiatesAndSendsKeepalives() {
    ClusterNetworks state = state(Sites.behind("203.0.113.1", 5), Sites.open(6));

    assertThat(peers(5, state).get("n6")).isEqualTo(new TunnelPeer(FakeWireGuard.key(6),
        Optional.of(new InetSocketAddress("198.51.100.6", 51820)), true, Set.of(inner(6))));
    assertThat(peers(6, state).get("n5")).isEqualTo(
        new TunnelPeer(FakeWireGuard.key(5), Optional.empty(), false, Set.of(inner(5))));
  }

  @Test
  @Tag("encrypted-networks-8")
  void aRelayHasTheAddressesOfTheNodesBehindIt() {
    ClusterNetworks state = state(Sites.behind("203.0.113.1", 5), Sites.behind("203.0.113.2", 6), Sites.relay(1));

    assertThat(peers(5, state)).containsOnlyKeys("n1");
    assertThat(peers(5, state).get("n1").addresses()).containsExactlyInAnyOrder(inner(1), inner(6));
    assertThat(peers(6, state).get("n1").addresses()).containsExactlyInAnyOrder(inner(1), inner(5));
    assertThat(peers(1, state)).containsOnlyKeys("n5", "n6");
    assertThat(peers(1, state).get("n5").addresses()).containsExactly(inner(5));
  }

  @Test
  void probesDirectPathWhileRelayed() {
    ClusterNetworks state = state(Sites.missing(Sites.behind("203.0.113.1", 5), 6), Sites.open(6), Sites.relay(1));

    assertThat(peers(5, state).get("n1").addresses()).containsExactlyInAnyOrder(inner(1), inner(6));
    assertThat(peers(5, state).get("n6")).isEqualTo(new TunnelPeer(FakeWireGuard.key(6),
        Optional.of(new InetSocketAddress("198.51.100.6", 51820)), true, Set.of()));
    assertThat(peers(6, state).get("n5")).isEqualTo(new TunnelPeer(FakeWireGuard.key(5), Optional.empty(), true, Set.of()));
  }

  @Test
  void aNodeWhoseKeyIsNotAdmittedChangesNothing() {
    NetworkNode withoutTunnel = Sites.open(5).toBuilder().clearTunnel().build();

    assertThat(PeerPlan.of("n5", state(withoutTunnel, Sites.open(6)), PublicPeers.NONE).peers()).isEmpty();
    assertThat(peers(9, state(Sites.open(6)))).as("a node without networks").isEmpty();
  }

  @Test
  void skipsInvalidKeysAndEndpoints() {
    NetworkNode.Builder odd = Sites.relay(6).toBuilder();
    odd.getTunnelBuilder().setPublicKey(ByteString.copyFrom(new byte[31]));
    NetworkNode.Builder nowhere = Sites.relay(7).toBuilder();
    nowhere.getTunnelBuilder().setInsideEndpoint("example.com:99999");

    Map<String, TunnelPeer> peers = peers(5, state(Sites.open(5), odd.build(), nowhere.build()));

    assertThat(peers).containsOnlyKeys("n7");
    assertThat(peers.get("n7").endpoint()).isEmpty();
  }
}
