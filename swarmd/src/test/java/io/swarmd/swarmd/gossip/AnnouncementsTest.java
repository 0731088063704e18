package io.swarmd.swarmd.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.Peer;
import io.swarmd.gossip.ServiceRecord;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes n1 and n2 run swarmd, e1 is a Docker Engine; all are in the network "back". */
class AnnouncementsTest {

  private static final NetworkChange N1 = node("n1", "192.0.2.1", true, false);
  private static final NetworkChange BACK = NetworkChange.newBuilder()
      .setNetwork(CarriedNetwork.newBuilder().setNetworkId("back")).build();
  private static final NetworkChange WEB = change(NetworkService.newBuilder().setServiceId("s").setNetworkId("back")
      .setName("web").addAliases("www").addVirtualAddresses("10.0.1.2").addVirtualAddresses("fd00::2"));

  private final Announcements announcements = new Announcements();
  private ClusterNetworks current = ClusterNetworks.NOTHING;

  private static NetworkChange node(String id, String address, boolean ready, boolean engine) {
    return NetworkChange.newBuilder().setNode(NetworkNode.newBuilder().setNodeId(id).setDataAddress(address)
        .addIngressAddresses("10.0.0.9/24").setReady(ready).setEngine(engine)).build();
  }

  private static NetworkChange change(NetworkService.Builder service) {
    return NetworkChange.newBuilder().setService(service).build();
  }

  private static NetworkChange task(String id, String nodeId, boolean serving) {
    return NetworkChange.newBuilder().setEndpoint(NetworkEndpoint.newBuilder().setTaskId(id).setNodeId(nodeId)
        .setNetworkId("back").setServiceId("s").addAddresses("10.0.1.7/24").addAddresses("fd00::7/64")
        .addNames("web.1." + id).addNames("0123456789ab").setServing(serving)).build();
  }

  private Map<String, AnnouncedNetwork> after(NetworkChange... changes) {
    current = current.after(NetworksMessage.newBuilder().addAllChanges(Arrays.asList(changes)).build());
    return announcements.update(current);
  }

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private Optional<ServiceRecord> record(Map<String, AnnouncedNetwork> announced, String taskId) {
    return announced.get("back").endpoints().get(taskId).record();
  }

  @Test
  @Tag("gossip-10")
  @Tag("gossip-11")
  void aTaskIsAnnouncedWithItsNodesAddress() {
    assertThat(after(N1, BACK, WEB, task("t", "n1", true)).get("back").endpoints()).containsOnly(Map.entry("t",
        new Endpoint(new Peer(address("10.0.1.7"), 24, "02:42:0a:00:01:07", address("192.0.2.1")), Optional.of(
            new ServiceRecord("web.1.t", "web", "s", Optional.of(address("10.0.1.2")), List.of(), List.of("www"),
                List.of("0123456789ab"), false)))));
  }

  @Test
  @Tag("gossip-32")
  void aServiceWithoutVirtualIpIsFoundByItsTasks() {
    NetworkService.Builder byTasks = WEB.getService().toBuilder().clearVirtualAddresses();
    assertThat(record(after(N1, BACK, change(byTasks), task("t", "n1", true)), "t").orElseThrow().virtualIp()).isEmpty();
  }

  @Test
  @Tag("gossip-16")
  void stoppingTaskKeepsConnectionsAndStartingTaskGetsNone() {
    assertThat(record(after(N1, BACK, WEB, task("t", "n1", false)), "t")).isEmpty();
    assertThat(record(after(task("t", "n1", true)), "t").orElseThrow().disabled()).isFalse();
    assertThat(record(after(task("t", "n1", false)), "t").orElseThrow().disabled()).isTrue();
    assertThat(after(task("t", "n1", false).toBuilder().setRemoved(true).build())).isEmpty();
  }

  @Test
  void tasksOnEnginesAreNotAnnounced() {
    assertThat(after(N1, node("e1", "192.0.2.3", true, true), BACK, WEB, task("t", "e1", true))).isEmpty();
  }

  @Test
  void tasksOfLostNodeAreWithdrawn() {
    after(N1, BACK, WEB, task("t", "n1", true), task("u", "n2", true), node("n2", "192.0.2.2", true, false));
    assertThat(after(node("n2", "192.0.2.2", false, false)).get("back").endpoints()).containsOnlyKeys("t");
    assertThat(after(node("n2", "192.0.2.2", true, false)).get("back").endpoints()).containsOnlyKeys("t", "u");
  }

  @Test
  void unchangedEntriesAreReused() {
    AnnouncedNetwork before = after(N1, BACK, WEB, task("t", "n1", true)).get("back");
    assertThat(after(node("n2", "192.0.2.2", true, false), task("u", "e1", true)).get("back")).isSameAs(before);
  }

  @Test
  @Tag("gossip-33")
  void publishedPortsComeWithTheirTasksAndTheNodesThatCallThem() {
    NetworkChange.Builder ingress = BACK.toBuilder();
    ingress.getNetworkBuilder().getNetworkBuilder().getSpecBuilder().setIngress(true);
    NetworkChange.Builder task = task("t", "n1", true).toBuilder();
    task.getEndpointBuilder().addIngressPorts(IngressPort.newBuilder().setPublishedPort(8080).setTargetPort(80));
    Map<String, Endpoint> endpoints = after(N1, ingress.build(), WEB, task.build()).get("back").endpoints();

    assertThat(endpoints.get("t").record().orElseThrow().ports())
        .containsExactly(new io.swarmd.gossip.IngressPort("", PortConfig.Protocol.TCP, 80, 8080));
    assertThat(endpoints.get("n1")).isEqualTo(new Endpoint(
        new Peer(address("10.0.0.9"), 24, "02:42:0a:00:00:09", address("192.0.2.1")), Optional.empty()));
  }
}
