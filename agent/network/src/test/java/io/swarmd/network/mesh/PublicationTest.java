package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.address;
import static io.swarmd.network.mesh.Samples.networks;
import static io.swarmd.network.mesh.Samples.peers;
import static io.swarmd.network.mesh.Samples.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Task;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkEndpoint.Standby;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.network.LocalTask;
import io.swarmd.network.state.ClusterNetworks;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PublicationTest {

  private static final PortRange WEB = new PortRange(PortConfig.Protocol.TCP, 8080);

  private static Map<PortRange, PortTargets> seenByFirst(ClusterNetworks state, Family family, LocalTask... tasks) {
    Publication publication = new Publication(
        "n1", state, List.of(tasks), peers(1, 2, 3), EngineTasks.of(state));
    return publication.targets(family, publication.ports());
  }

  @Test
  void weightsNodesByTaskCount() {
    assertThat(seenByFirst(networks(3, Map.of(1, 5, 2, 3)), Family.IPV4)).containsEntry(WEB,
        new PortTargets(List.of(), List.of(new Target(address("198.18.0.2"), 8080, 3))));
  }

  @Test
  void tasksOfThisNodeAreReachedAtTheirOwnPortByEitherFamily() {
    LocalTask task = task("t1", true, PublishMode.INGRESS, 8080, "172.31.0.2", "fd00::2");

    assertThat(seenByFirst(networks(1, Map.of(1, 1)), Family.IPV4, task).get(WEB).local())
        .containsExactly(new Target(address("172.31.0.2"), 80, 1));
    assertThat(seenByFirst(networks(1, Map.of(1, 1)), Family.IPV6, task).get(WEB).local())
        .containsExactly(new Target(address("fd00::2"), 80, 1));
  }

  @Test
  void excludesStoppingTasksAndHostModePorts() {
    Map<PortRange, PortTargets> targets = seenByFirst(networks(1, Map.of()), Family.IPV4,
        task("t1", false, PublishMode.INGRESS, 8080, "172.31.0.2"),
        task("t2", true, PublishMode.HOST, 9090, "172.31.0.3"));

    assertThat(targets).containsOnlyKeys(WEB);
    assertThat(targets.get(WEB).all()).isEmpty();
  }

  @Test
  void forwardsAgainWhenLastTaskIsStopping() {
    LocalTask leaving = task("t1", false, PublishMode.INGRESS, 8080, "172.31.0.2");
    LocalTask serving = task("t2", true, PublishMode.INGRESS, 8080, "172.31.0.3");

    assertThat(seenByFirst(networks(2, Map.of(2, 1)), Family.IPV4, leaving).get(WEB).forwarded())
        .containsExactly(new Target(address("198.18.0.2"), 8080, 1));
    assertThat(seenByFirst(networks(2, Map.of(2, 1)), Family.IPV4, leaving, serving).get(WEB).forwarded())
        .containsExactly(new Target(address("172.31.0.3"), 80, 1));
  }

  @Test
  @Tag("automation-32")
  void aNodeThatLagsBehindAPromotionDoesNotGetItsConnectionsBack() {
    LocalTask idle = task("t1", false, PublishMode.INGRESS, 8080, "172.31.0.2");
    Task.Builder attached = idle.task().toBuilder();
    attached.addNetworksBuilder().getNetworkBuilder().setId("ingress");
    for (Standby standby : List.of(Standby.KEPT, Standby.NEXT)) {
      ClusterNetworks state = networks(2, Map.of(2, 1)).after(NetworksMessage.newBuilder().addChanges(NetworkChange.newBuilder()
          .setEndpoint(NetworkEndpoint.newBuilder().setTaskId("t1").setNetworkId("ingress").setStandby(standby))).build());
      PortTargets targets = seenByFirst(state, Family.IPV4, new LocalTask(attached.build(), idle.outside(), false)).get(WEB);

      Target other = new Target(address("198.18.0.2"), 8080, 1);
      assertThat(targets.all()).containsExactly(other);
      assertThat(targets.forwarded()).containsExactly(standby == Standby.KEPT ? new Target(address("172.31.0.2"), 80, 1) : other);
    }
  }

  /** Returns the state with a task on node 2, which is a Docker Engine. */
  private static ClusterNetworks onEngine(String serviceId, boolean serving) {
    NetworksMessage.Builder message = NetworksMessage.newBuilder()
        .addChanges(NetworkChange.newBuilder().setNode(Samples.node(2, true).toBuilder().setEngine(true)));
    message.addChangesBuilder().setEndpoint(NetworkEndpoint.newBuilder().setTaskId("t").setNodeId("n2")
        .setNetworkId("ingress").setServiceId(serviceId).addAddresses("10.0.0.77/24").setServing(serving)
        .addIngressPorts(IngressPort.newBuilder().setPublishedPort(8080).setTargetPort(80)));
    return networks(2, Map.of(2, 1)).after(message.build());
  }

  @Test
  @Tag("gossip-33")
  void targetsEngineTasksDirectly() {
    assertThat(seenByFirst(onEngine("", true), Family.IPV4).get(WEB).all())
        .containsExactly(new Target(address("198.19.0.77"), 8080, 1));
    assertThat(seenByFirst(onEngine("", true), Family.IPV6).get(WEB).all()).isEmpty();
    assertThat(seenByFirst(onEngine("", false), Family.IPV4).get(WEB).all()).isEmpty();
    assertThat(seenByFirst(onEngine("another", true), Family.IPV4).get(WEB).all()).isEmpty();
  }

  @Test
  void excludesUnresponsiveNode() {
    ClusterNetworks silent = networks(2, Map.of(2, 1)).after(NetworksMessage.newBuilder()
        .addChanges(NetworkChange.newBuilder().setNode(Samples.node(2, false))).build());

    assertThat(seenByFirst(silent, Family.IPV4).get(WEB).all()).isEmpty();
  }

  @Test
  void usesOtherProxiesOnlyWhileItsOwnIsNotServing() {
    LocalTask local = task("t1", true, PublishMode.INGRESS, 8080, "172.31.0.2");
    Task.Builder proxy = local.task().toBuilder();
    proxy.getServiceAnnotationsBuilder().setName(RouteProxy.NAME).putLabels(RouteProxy.LABEL, "");
    ClusterNetworks state = networks(2, Map.of(1, 1, 2, 1));

    assertThat(seenByFirst(state, Family.IPV4, new LocalTask(proxy.build(), local.outside(), true)).get(WEB).all())
        .containsExactly(new Target(address("172.31.0.2"), 80, 1));
    assertThat(seenByFirst(state, Family.IPV4, new LocalTask(proxy.build(), local.outside(), false)).get(WEB).all())
        .containsExactly(new Target(address("198.18.0.2"), 8080, 1));
  }
}
