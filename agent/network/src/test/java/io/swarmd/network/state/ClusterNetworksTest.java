package io.swarmd.network.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.IngressShare;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.port.PortRange;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterNetworksTest {

  private static NetworkChange endpoint(String network, String task, boolean removed) {
    return NetworkChange.newBuilder().setRemoved(removed)
        .setEndpoint(NetworkEndpoint.newBuilder().setNetworkId(network).setTaskId(task)).build();
  }

  private static NetworksMessage message(boolean complete, NetworkChange... changes) {
    return NetworksMessage.newBuilder().setComplete(complete).setVersion(7)
        .addAllChanges(java.util.List.of(changes)).build();
  }

  @Test
  void appliesIncrementalChanges() {
    ClusterNetworks first = ClusterNetworks.NOTHING.after(message(true, endpoint("n1", "t1", false)));
    ClusterNetworks second = first.after(message(false, endpoint("n2", "t2", false)));

    assertThat(second.version()).isEqualTo(7);
    assertThat(second.members("n1")).isSameAs(first.members("n1"));
    assertThat(second.members("n2").endpoints()).containsOnlyKeys("t2");
  }

  @Test
  void completeMessageReplacesState() {
    ClusterNetworks before = ClusterNetworks.NOTHING.after(message(true, endpoint("n1", "t1", false)));

    assertThat(before.after(message(true, endpoint("n2", "t2", false))).networks()).containsOnlyKeys("n2");
  }

  @Test
  void removesNetworkWithLastMember() {
    ClusterNetworks before = ClusterNetworks.NOTHING.after(
        message(true, endpoint("n1", "t1", false), endpoint("n1", "t2", false)));

    ClusterNetworks one = before.after(message(false, endpoint("n1", "t1", true)));
    assertThat(one.members("n1").endpoints()).containsOnlyKeys("t2");
    assertThat(one.after(message(false, endpoint("n1", "t2", true))).networks()).isEmpty();
  }

  @Test
  void removesMembersWithNetwork() {
    NetworkChange network =
        NetworkChange.newBuilder().setNetwork(CarriedNetwork.newBuilder().setNetworkId("n1")).build();
    NetworkChange removed = network.toBuilder().setRemoved(true).build();
    ClusterNetworks before = ClusterNetworks.NOTHING.after(message(true, network, endpoint("n1", "t1", false)));

    assertThat(before.after(message(false, removed)).networks()).isEmpty();
    assertThat(before.after(message(false, removed, network, endpoint("n1", "t2", false))).members("n1").endpoints())
        .containsOnlyKeys("t2");
  }

  @Test
  void aPortIsPublishedOnceForEachProtocol() {
    NetworkChange tcp = NetworkChange.newBuilder().setPort(IngressPort.newBuilder().setPublishedPort(53)).build();
    NetworkChange udp = NetworkChange.newBuilder()
        .setPort(IngressPort.newBuilder().setPublishedPort(53).setProtocol(PortConfig.Protocol.UDP)).build();

    assertThat(ClusterNetworks.NOTHING.after(message(true, tcp, udp)).ports()).hasSize(2);
  }

  @Test
  void sharesInAPortChangeOneByOne() {
    ClusterNetworks before = ClusterNetworks.NOTHING.after(message(true, share("n1", 2, false), share("n2", 1, false)));
    PortRange port = new PortRange(PortConfig.Protocol.TCP, 80);

    ClusterNetworks more = before.after(message(false, share("n2", 3, false)));
    assertThat(more.shares()).isEqualTo(Map.of(port, Map.of("n1", 2, "n2", 3)));
    assertThat(more.after(message(false, share("n1", 0, true))).shares()).isEqualTo(Map.of(port, Map.of("n2", 3)));
    assertThat(before.after(message(false, share("n1", 0, true), share("n2", 0, true))).shares()).isEmpty();
  }

  private static NetworkChange share(String node, int tasks, boolean removed) {
    return NetworkChange.newBuilder().setRemoved(removed)
        .setShare(IngressShare.newBuilder().setPublishedPort(80).setNodeId(node).setTasks(tasks)).build();
  }

  @Test
  void onlyLiveNodeIsReady() {
    ClusterNetworks state = ClusterNetworks.NOTHING.after(message(true,
        NetworkChange.newBuilder().setNode(NetworkNode.newBuilder().setNodeId("up").setReady(true)).build(),
        NetworkChange.newBuilder().setNode(NetworkNode.newBuilder().setNodeId("silent")).build()));

    assertThat(state.isReady("up")).isTrue();
    assertThat(state.isReady("silent")).isFalse();
    assertThat(state.isReady("unknown")).isFalse();
  }
}
