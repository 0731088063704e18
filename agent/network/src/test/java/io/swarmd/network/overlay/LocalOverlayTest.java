package io.swarmd.network.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.Cluster;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.FakeNamespace;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.overlay.Peers.TunnelUse;
import io.swarmd.network.overlay.Uplinks.Uplink;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.tunnel.PublicPeers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LocalOverlayTest {

  private static final OverlaySettings SETTINGS = OverlaySettings.of(Cluster.network(7), 4789);
  private static final Underlay UNDERLAY = new Underlay(IpAddress.parse("192.0.2.1").orElseThrow(), 1500);
  private static final Peers PEERS = new Peers("me", Optional.of(UNDERLAY.address()), false, List.of(),
      new TunnelUse.BetweenSites(""));

  private final FakeKernel kernel = new FakeKernel();
  private final FakeNamespace inside = kernel.create("overlay");

  private LocalOverlay createOverlay() {
    return createOverlay(true);
  }

  private LocalOverlay createOverlay(boolean ipv6) {
    return new LocalOverlay(inside, new Families(ipv6), SETTINGS, uplinks(UNDERLAY));
  }

  private Uplinks uplinks(Underlay underlay) {
    return new Uplinks(new Uplink(kernel.own(), underlay), Optional.of(
        new Uplink(kernel.create("tunnel"), new Underlay(IpAddress.parse("100.64.0.1").orElseThrow(), 1500, 80))));
  }

  /** Sets the members on other nodes to exactly these. */
  private static void reach(LocalOverlay overlay, int... hosts) {
    Cluster cluster = new Cluster().node("other", "192.0.2.2", true);
    for (int host : hosts) {
      cluster.task(7, "web", "other", host, true);
    }
    overlay.updatePeers(cluster.state(), "net7", PEERS);
  }

  @Test
  void newNetworkHasBridgeGatewaysAndUplink() {
    createOverlay();

    assertThat(inside.read()).filteredOn(LinkAddress.class::isInstance).hasSize(2);
    assertThat(inside.vxlan("vx0").orElseThrow().id()).isEqualTo(4007);
    assertThat(inside.read()).anySatisfy(object -> assertThat(object).isInstanceOfSatisfying(Link.class, link -> {
      assertThat(link.name()).isEqualTo("vx0");
      assertThat(link.mtu()).isEqualTo(1450);
      assertThat(link.bridge()).contains("br0");
    }));
    assertThat(inside.settings()).containsEntry("bridge/bridge-nf-call-iptables", "0");
  }

  @Test
  void aChangeTouchesOnlyWhatChanged() {
    LocalOverlay overlay = createOverlay();
    reach(overlay, 5, 6);
    inside.changes();

    reach(overlay, 6, 8);

    MacAddress gone = MacAddress.parse("02:42:0a:00:07:05");
    MacAddress come = MacAddress.parse("02:42:0a:00:07:08");
    assertThat(inside.changes()).filteredOn(Forwarding.class::isInstance).extracting(object -> ((Forwarding) object).mac())
        .containsExactly(come, gone);
    assertThat(inside.read()).filteredOn(Neighbour.class::isInstance).hasSize(4);
  }

  @Test
  void keepsInheritedEntriesUntilUpdate() {
    reach(createOverlay(), 5, 6);
    inside.changes();

    LocalOverlay adopted = createOverlay();

    assertThat(inside.changes()).isEmpty();
    reach(adopted, 5);
    assertThat(inside.read()).filteredOn(Forwarding.class::isInstance).hasSize(1);
  }

  @Test
  void repairsAndCountsExternalChanges() {
    LocalOverlay overlay = createOverlay();
    reach(overlay, 5);
    assertThat(overlay.repair()).isZero();

    inside.change(List.of(new Link("vx0", 0, Optional.empty(), Optional.empty())), List.of());

    assertThat(overlay.repair()).isEqualTo(4);
    assertThat(inside.read()).filteredOn(Forwarding.class::isInstance).hasSize(1);
  }

  @Test
  void underlayChangeKeepsAllEntries() {
    LocalOverlay overlay = createOverlay();
    reach(overlay, 5);

    overlay.reconfigure(SETTINGS, uplinks(new Underlay(IpAddress.parse("192.0.2.7").orElseThrow(), 9000)));

    assertThat(inside.vxlan("vx0").orElseThrow().local()).hasToString("192.0.2.7");
    assertThat(inside.read()).filteredOn(Forwarding.class::isInstance).hasSize(1);
    assertThat(overlay.mtu()).isEqualTo(8950);
  }

  /** The network's primary interface could not reach them, or only in cleartext. */
  @Test
  void membersInOtherSitesAreReachedThroughTheTunnel() {
    LocalOverlay overlay = createOverlay();
    NetworkNode.Builder there = NetworkNode.newBuilder().setNodeId("there").setDataAddress("192.0.2.3").setReady(true);
    there.getTunnelBuilder().setSite("203.0.113.1").setAddress("100.64.0.3");
    Cluster cluster = new Cluster().node("other", "192.0.2.2", true).node(there.build()).task(7, "web", "other", 5, true);
    overlay.updatePeers(cluster.state(), "net7", PEERS);
    assertThat(inside.vxlan("vxsites")).isEmpty();

    overlay.updatePeers(cluster.task(7, "web", "there", 6, true).state(), "net7", PEERS);

    assertThat(inside.vxlan("vxsites").orElseThrow().local()).hasToString("100.64.0.1");
    assertThat(inside.read()).contains(new Forwarding("vx0", MacAddress.parse("02:42:0a:00:07:05"), address("192.0.2.2")),
        new Forwarding("vxsites", MacAddress.parse("02:42:0a:00:07:06"), address("100.64.0.3")));
    assertThat(overlay.repair()).isZero();

    overlay.updatePeers(new Cluster().node("other", "192.0.2.2", true).task(7, "web", "other", 5, true).state(), "net7", PEERS);
    overlay.repair();
    assertThat(inside.vxlan("vxsites")).isEmpty();
  }

  private static Peers withPublicPeer(TunnelUse tunnel) {
    return new Peers("me", PEERS.address(), false, List.of(), tunnel);
  }

  private static ClusterNetworks publicPeer() {
    NetworkNode.Builder peer = NetworkNode.newBuilder().setNodeId("peer").setDataAddress("198.51.100.3").setReady(true);
    peer.getTunnelBuilder().setAddress("100.64.0.3");
    return new Cluster().node(peer.build()).task(7, "web", "peer", 5, true).state();
  }

  @Test
  void acceptsTrafficFromTheTunnelBeforeItSendsThere() {
    createOverlay().updatePeers(publicPeer(), "net7",
        withPublicPeer(new TunnelUse.BetweenSites(Optional.empty(), new PublicPeers(Map.of("peer", PublicPeers.Mode.CLEAR)))));

    createOverlay().repair();

    assertThat(inside.vxlan("vxsites")).as("also after a restart").isPresent();
    assertThat(inside.read()).filteredOn(Forwarding.class::isInstance)
        .containsExactly(new Forwarding("vx0", MacAddress.parse("02:42:0a:00:07:05"), address("198.51.100.3")));
  }

  @Test
  void encryptedPeerIsUnreachableAfterARestartWithoutTunnel() {
    PublicPeers encrypted = new PublicPeers(Map.of("peer", PublicPeers.Mode.ENCRYPTED));
    createOverlay().updatePeers(publicPeer(), "net7", withPublicPeer(new TunnelUse.BetweenSites(Optional.of(""), encrypted)));
    assertThat(inside.read()).contains(new Forwarding("vxsites", MacAddress.parse("02:42:0a:00:07:05"), address("100.64.0.3")));

    new LocalOverlay(inside, new Families(true), SETTINGS, new Uplinks(new Uplink(kernel.own(), UNDERLAY), Optional.empty()))
        .updatePeers(publicPeer(), "net7", withPublicPeer(new TunnelUse.Nowhere(encrypted)));

    assertThat(inside.read()).filteredOn(Forwarding.class::isInstance).isEmpty();
  }

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  @Test
  void memberHasBridgePortUntilItLeaves() {
    LocalOverlay overlay = createOverlay();
    assertThat(overlay.isUsed()).isFalse();
    FakeNamespace task = kernel.create("task");

    overlay.join("hsw1", task, "eth0", new Leg(Cluster.addresses(7, 5)).at("eth0", overlay.mtu()));

    assertThat(overlay.isUsed()).isTrue();
    assertThat(task.read()).contains(
        new Link("eth0", 1450, Optional.of(MacAddress.parse("02:42:0a:00:07:05")), Optional.empty()));
    overlay.part("hsw1");
    assertThat(overlay.isUsed()).isFalse();
    assertThat(task.read()).isEmpty();
  }

  @Test
  void aMachineWithoutIpv6GetsItsIpv4Addresses() {
    reach(createOverlay(false), 5);

    assertThat(inside.read()).filteredOn(LinkAddress.class::isInstance).hasSize(1);
    assertThat(inside.read()).filteredOn(Neighbour.class::isInstance).hasSize(1);
  }
}
