package io.swarmd.network.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.Cluster;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.overlay.LocalOverlay.ReachedPeers;
import io.swarmd.network.overlay.Peers.TunnelUse;
import io.swarmd.network.state.ClusterNetworks;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeersTest {

  private static final TunnelUse NOWHERE = new TunnelUse.Nowhere();
  private static final Peers PLACE = new Peers("me", Optional.of(address("192.0.2.1")), false, List.of(), NOWHERE);
  private static final int STEPS = 300;

  private static Set<KernelObject> tasks(ClusterNetworks state) {
    return new ReachedPeers("net7").updatePeers(state, PLACE).put();
  }

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private static Cluster cluster() {
    return new Cluster().node("me", "192.0.2.1", true, "10.0.0.2/24").node("other", "192.0.2.2", false, "10.0.0.3/24");
  }

  @Test
  void tasksElsewhereAreBehindTheirNodeWhetherItIsReadyOrNot() {
    MacAddress mac = MacAddress.parse("02:42:0a:00:07:05");

    assertThat(tasks(cluster().task(7, "web", "other", 5, false).task(7, "web", "me", 6, true).state()))
        .containsExactlyInAnyOrder(new Neighbour("vx0", address("10.0.7.5"), mac),
            new Neighbour("vx0", address("fd00:7::5"), mac), new Forwarding("vx0", mac, address("192.0.2.2")));
  }

  @Test
  void nothingIsSentToANodeThatHasOnlyItsLoopbackAddress() {
    assertThat(tasks(cluster().node("alone", "127.0.0.1", true).task(7, "web", "alone", 5, true).state())).isEmpty();
  }

  @Test
  void enginesUseVxlanIdPerSubnetAndOtherNodesTheFirst() {
    Peers place = new Peers("me", PLACE.address(), false,
        List.of(new Segment("vx1", 5007, Subnet.parse("10.0.7.0/28").orElseThrow())), NOWHERE);
    Cluster cluster = cluster().engine("engine", "192.0.2.3").task(7, "web", "engine", 5, true)
        .task(7, "web", "engine", 20, true).task(7, "web", "other", 6, true);

    assertThat(new ReachedPeers("net7").updatePeers(cluster.state(), place).put())
        .filteredOn(Forwarding.class::isInstance).containsExactlyInAnyOrder(
            new Forwarding("vx1", MacAddress.parse("02:42:0a:00:07:05"), address("192.0.2.3")),
            new Forwarding("vx0", MacAddress.parse("02:42:0a:00:07:14"), address("192.0.2.3")),
            new Forwarding("vx0", MacAddress.parse("02:42:0a:00:07:06"), address("192.0.2.2")));
  }

  @Test
  void anEncryptedNetworkReachesOnlyNodesWithATunnel() {
    Peers encrypted = new Peers("me", PLACE.address(), false, List.of(), new TunnelUse.Everywhere());
    NetworkNode.Builder there = NetworkNode.newBuilder().setNodeId("there").setDataAddress("192.0.2.3");
    there.getTunnelBuilder().setAddress("100.64.0.3");
    Cluster cluster = cluster().node(there.build()).task(7, "web", "other", 5, true).task(7, "web", "there", 6, true);

    assertThat(new ReachedPeers("net7").updatePeers(cluster.state(), encrypted).put()).filteredOn(Forwarding.class::isInstance)
        .containsExactly(new Forwarding("vx0", MacAddress.parse("02:42:0a:00:07:06"), address("100.64.0.3")));
  }

  @Test
  void legsOfOtherNodesAreReachedInTheIngressNetwork() {
    MacAddress mac = MacAddress.parse("02:42:0a:00:00:03");
    MacAddress inner = MacAddress.parse("06:42:0a:00:00:03");

    Peers ingress = new Peers("me", PLACE.address(), true, List.of(), NOWHERE);
    assertThat(new ReachedPeers("ingress").updatePeers(cluster().state(), ingress).put()).containsExactlyInAnyOrder(
        new Neighbour("vx0", address("10.0.0.3"), mac), new Forwarding("vx0", mac, address("192.0.2.2")),
        new Neighbour("vx0", address("198.18.0.3"), inner), new Forwarding("vx0", inner, address("192.0.2.2")));
  }

  @Test
  void nodesOfOtherSitesAreReachedThroughTunnelsInTheIngressNetwork() {
    Peers ingress = new Peers("me", PLACE.address(), true, List.of(), new TunnelUse.BetweenSites(""));
    NetworkNode.Builder there = NetworkNode.newBuilder().setNodeId("there").setDataAddress("10.1.0.3")
        .addIngressAddresses("10.0.0.4/24");
    there.getTunnelBuilder().setAddress("100.64.0.3").setSite("203.0.113.9");

    assertThat(new ReachedPeers("ingress").updatePeers(new Cluster().node(there.build()).state(), ingress).put())
        .filteredOn(Forwarding.class::isInstance).containsExactlyInAnyOrder(
            new Forwarding("vxsites", MacAddress.parse("02:42:0a:00:00:04"), address("100.64.0.3")),
            new Forwarding("vxsites", MacAddress.parse("06:42:0a:00:00:04"), address("100.64.0.3")));
  }

  @Test
  void reassignedAddressBelongsToServingTask() {
    Cluster cluster = cluster().task("ended", 7, "web", "other", 5, false).task("new", 7, "web", "me", 5, true);

    assertThat(tasks(cluster.state())).isEmpty();
  }

  @Test
  void nodesThatAreUnknownOrOfAnotherFamilyAreOutOfReach() {
    Cluster cluster = cluster().node("six", "2001:db8::2", true).node("none", "", true);
    cluster.task(7, "web", "six", 5, true).task(7, "web", "none", 6, true).task(7, "web", "unheard", 7, true);

    assertThat(tasks(cluster.state())).isEmpty();
  }

  /** Incremental updates in any order must give the same result as a new start with the final state. */
  @Test
  void incrementalUpdatesMatchFullRebuild() {
    Random random = new Random(1);
    ReachedPeers reached = new ReachedPeers("net7");
    Set<KernelObject> entries = new HashSet<>();
    for (int step = 0; step < STEPS; step++) {
      Cluster cluster = new Cluster().node("me", "192.0.2.1", true);
      for (int node = 2; node < 5; node++) {
        if (random.nextInt(4) > 0) {
          cluster.node("n" + node, "192.0.2." + (random.nextInt(10) == 0 ? 9 : node), random.nextBoolean());
        }
      }
      for (int task = 0; task < 6; task++) {
        if (random.nextBoolean()) {
          cluster.task("t" + task, 7, "web", "n" + (1 + task % 4), 5 + random.nextInt(3), random.nextBoolean());
        }
      }
      Peers place = new Peers("me", PLACE.address(), step > STEPS / 2, List.of(), NOWHERE);

      ReachedPeers.Change change = reached.updatePeers(cluster.state(), place);
      entries.removeAll(change.removed());
      entries.addAll(change.put());

      if (cluster.state().members("net7").endpoints().values().stream().map(task -> task.getAddresses(0)).distinct().count()
          == cluster.state().members("net7").endpoints().size()) {
        assertThat(entries).as("step %d", step).isEqualTo(new ReachedPeers("net7").updatePeers(cluster.state(), place).put());
      }
    }
  }
}
