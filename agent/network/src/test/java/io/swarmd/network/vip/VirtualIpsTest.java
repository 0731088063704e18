package io.swarmd.network.vip;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.Cluster;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.FakeNamespace;
import io.swarmd.network.kernel.MapEntry;
import io.swarmd.network.kernel.MapEntry.ToChain;
import io.swarmd.network.kernel.MapEntry.ToTarget;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VirtualIpsTest {

  private static final IpAddress VIRTUAL = address("10.0.7.100");

  private final FakeKernel kernel = new FakeKernel();
  private final FakeNamespace namespace = kernel.create("task");
  private final VirtualIps virtualIps = new VirtualIps(false);

  private static Cluster cluster() {
    return new Cluster().node("a", "192.0.2.1", true).node("b", "192.0.2.2", true).node("silent", "192.0.2.3", false);
  }

  private static MapEntry backend(int number, String target) {
    return new ToTarget("backends", VIRTUAL, number, address(target));
  }

  private Set<MapEntry> map(String name) {
    return namespace.readMap("swarmd", true, name);
  }

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  @Test
  void connectionsAreSpreadOverTasksThatServeOnNodesThatAreReady() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(cluster().service(7, "web", 100).task(7, "web", "a", 5, true).task(7, "web", "b", 6, true)
        .task(7, "web", "b", 7, false).task(7, "web", "silent", 8, true).task(7, "db", "a", 9, true).state());

    assertThat(map("served")).containsExactly(new ToChain("served", VIRTUAL, "one_of_2"));
    assertThat(map("backends")).containsExactlyInAnyOrder(backend(0, "10.0.7.5"), backend(1, "10.0.7.6"));
    assertThat(namespace.filtered().getLast())
        .contains("add rule ip swarmd one_of_2 dnat to ip daddr . numgen random mod 2 map @backends\n");
  }

  @Test
  void serviceWithoutBackendsFailsFast() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(cluster().service(7, "web", 100).state());

    assertThat(map("idle")).containsExactly(new ToChain("idle", VIRTUAL, "refuse"));
    assertThat(map("served")).isEmpty();
    assertThat(namespace.filtered().getLast())
        .contains("add rule ip swarmd refuse meta l4proto tcp reject with tcp reset\n");
  }

  @Test
  void updateTouchesOnlyChangedService() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(many().state());
    int texts = namespace.filtered().size();

    virtualIps.update(many().task(7, "service42", "b", 5, true).state());

    assertThat(namespace.mapChanges().getLast()).as("a backend and the chain go, two backends and a chain come").isEqualTo(5);
    assertThat(namespace.filtered()).as("nothing is left to nft").hasSize(texts);
  }

  private static Cluster many() {
    Cluster cluster = cluster();
    for (int number = 10; number < 50; number++) {
      cluster.service(7, "service" + number, number).task(7, "service" + number, "a", 200 + number, true);
    }
    return cluster;
  }

  @Test
  void aServiceOfManyTasksHasRulesOfItsOwn() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(cluster().service(7, "web", 100).state());
    Cluster large = cluster().service(7, "web", 100);
    IntStream.range(10, 30).forEach(host -> large.task(7, "web", "a", host, true));

    virtualIps.update(large.state());

    assertThat(map("served")).containsExactly(new ToChain("served", VIRTUAL, "one_of_20"));
    assertThat(namespace.filtered().getLast()).contains("numgen random mod 20 ");
  }

  @Test
  void aVirtualIpThatGoesToAnotherServiceLeadsThere() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(cluster().service(7, "web", 100).task(7, "web", "a", 5, true).service(7, "db", 101)
        .task(7, "db", "a", 6, true).state());

    virtualIps.update(cluster().service(7, "web", 101).task(7, "web", "a", 5, true).service(7, "db", 100)
        .task(7, "db", "a", 6, true).state());

    assertThat(map("backends")).contains(backend(0, "10.0.7.6")).hasSize(2);
  }

  @Test
  void datagramsForgetABackendThatLeavesAndConnectionsOneThatIsGone() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(cluster().service(7, "web", 100).task(7, "web", "a", 5, true).state());

    virtualIps.update(cluster().service(7, "web", 100).task(7, "web", "a", 5, false).state());
    assertThat(namespace.forgottenDatagrams()).as("no other backend yet").doesNotContain(address("10.0.7.5"));

    virtualIps.update(cluster().service(7, "web", 100).task(7, "web", "a", 5, false).task(7, "web", "a", 6, true).state());
    assertThat(namespace.forgottenDatagrams()).contains(address("10.0.7.5"));
    assertThat(namespace.endedConnections()).isEmpty();

    virtualIps.update(cluster().service(7, "web", 100).state());
    assertThat(namespace.endedConnections()).contains(address("10.0.7.5"));
  }

  @Test
  void aTaskHasTheServicesOfItsOwnNetworks() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(cluster().service(7, "web", 100).service(8, "db", 100).state());

    assertThat(map("idle")).extracting(MapEntry::address).containsExactly(VIRTUAL);
  }

  @Test
  void keepsInheritedRulesUntilFirstUpdate() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    assertThat(virtualIps.repair()).isZero();
    assertThat(namespace.filtered()).isEmpty();
  }

  @Test
  void rewritesExternallyChangedRules() {
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(cluster().service(7, "web", 100).task(7, "web", "a", 5, true).state());
    assertThat(virtualIps.repair()).isZero();

    namespace.changeExternally("flush chain ip swarmd choosing\n");

    assertThat(virtualIps.repair()).isEqualTo(1);
    assertThat(namespace.listTable("ip", "swarmd")).contains("10.0.7.5");
    assertThat(virtualIps.repair()).isZero();
  }

  private static ClusterNetworks with(ClusterNetworks state, NetworkEndpoint.Builder task) {
    return state.after(NetworksMessage.newBuilder().addChanges(NetworkChange.newBuilder().setEndpoint(task)).build());
  }

  private static NetworkEndpoint.Builder replica(int slot, String node, int host) {
    return NetworkEndpoint.newBuilder().setTaskId("task" + host).setNetworkId("net7").setServiceId("web").setNodeId(node)
        .setSlot(slot).addAddresses("10.0.7." + host + "/24");
  }

  @Test
  void onlyItsStackReachesAStartingTaskAndOnlyWhileNoneIsHealthy() {
    FakeNamespace stranger = kernel.create("stranger");
    virtualIps.add("t", namespace, Set.of("net7"), "shop");
    virtualIps.add("stranger", stranger, Set.of("net7"), "blog");
    ClusterNetworks starting = with(cluster().service(7, "web", 100).state(), replica(1, "a", 5).setStartingInStack("shop"));

    virtualIps.update(starting);
    assertThat(map("backends")).containsExactly(backend(0, "10.0.7.5"));
    assertThat(stranger.readMap("swarmd", true, "backends")).isEmpty();

    virtualIps.update(with(starting, replica(2, "b", 6).setServing(true)));
    assertThat(map("backends")).containsExactly(backend(0, "10.0.7.6"));

    virtualIps.update(with(starting, replica(1, "a", 5)));
    assertThat(map("backends")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"replacement starts", "shut down", "removed"})
  void lostTaskRefusesCallersAndKeepsItsOwnConnectionsUntilItCannotReturn(String end) {
    ClusterNetworks up = with(with(cluster().state(), replica(1, "b", 6).setServing(true)), replica(2, "a", 5));
    ClusterNetworks down = up.after(new Cluster().node("b", "192.0.2.2", false).message().toBuilder().clearComplete().build());
    virtualIps.add("t", namespace, Set.of("net7"), "");
    virtualIps.update(up);

    virtualIps.update(down);
    assertThat(map("idle")).containsExactly(new ToChain("idle", address("10.0.7.6"), "refuse"));
    virtualIps.update(up);
    assertThat(map("idle")).isEmpty();
    virtualIps.update(down);
    assertThat(namespace.endedClients()).isEmpty();

    virtualIps.update(switch (end) {
      case "replacement starts" -> with(down, replica(1, "a", 7));
      case "shut down" -> with(down, replica(1, "b", 6));
      default -> with(cluster().state(), replica(2, "a", 5));
    });
    assertThat(namespace.endedClients()).containsExactly(address("10.0.7.6"));
  }

  @Test
  void repairRightAfterATaskWasAddedLeavesNoEmptyRules() {
    ClusterNetworks state = cluster().service(7, "web", 100).task(7, "web", "a", 5, true).state();
    virtualIps.update(state);
    virtualIps.add("t", namespace, Set.of("net7"), "");

    assertThat(virtualIps.repair()).isZero();
    virtualIps.update(state);

    assertThat(map("backends")).containsExactly(backend(0, "10.0.7.5"));
  }
}
