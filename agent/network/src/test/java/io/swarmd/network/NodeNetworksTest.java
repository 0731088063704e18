package io.swarmd.network;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.status.NextStep;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.FakeNamespace;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.Vxlan;
import io.swarmd.network.mesh.Mesh;
import io.swarmd.network.overlay.Underlay;
import io.swarmd.network.state.ClusterNetworks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeNetworksTest {

  private static final String OVERLAY = "swarmd-nodeid12-n-net7";
  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.1").orElseThrow();

  private final FakeKernel kernel = new FakeKernel();
  private final Recorder recorder = new Recorder();
  private final List<NodeNetworks> started = new ArrayList<>();
  private NodeNetworks networks;

  @BeforeEach
  void start() {
    kernel.own().addBridge("eth0");
    kernel.own().change(List.of(),
        List.of(new Link("eth0", 1500, Optional.empty(), Optional.empty()), new LinkAddress("eth0", ADDRESS, 24)));
    networks = another();
  }

  private NodeNetworks another() {
    NodeNetworks begun =
        new NodeNetworks(new RealEnvironment(), "nodeid123", () -> ADDRESS, kernel, recorder.helpers());
    started.add(begun);
    return begun;
  }

  @AfterEach
  void stop() {
    started.forEach(NodeNetworks::close);
  }

  private static Task task(int host, Network... in) {
    Task.Builder task = Task.newBuilder().setId("task" + host).setServiceId("web");
    task.getSpecBuilder().getContainerBuilder().setHostname("box").addHosts("192.0.2.99 elsewhere");
    for (Network network : in) {
      int number = Integer.parseInt(network.getId().substring("net".length()));
      task.addNetworks(NetworkAttachment.newBuilder().setNetwork(network).addAllAddresses(Cluster.addresses(number, host)));
    }
    return task.build();
  }

  private static Cluster cluster() {
    return new Cluster().node("nodeid123", "192.0.2.1", true).node("other", "192.0.2.2", true)
        .with(Cluster.network(7)).service(7, "web", 100);
  }

  private static Set<KernelObject> of(FakeNamespace namespace, Class<? extends KernelObject> kind) {
    return Set.copyOf(namespace.read().stream().filter(kind::isInstance).toList());
  }

  @Test
  void attachesProcessToEachNetwork() {
    ProcessNetwork network = networks.open(task(5, Cluster.network(7), Cluster.network(8)));

    assertThat(network.namespace()).isEqualTo(Path.of("/run/netns/swarmd-nodeid12-t-task5"));
    assertThat(network.resolvConf()).containsExactly("nameserver 127.0.0.11");
    assertThat(network.hosts()).contains("127.0.0.1\tlocalhost", "192.0.2.99 elsewhere", "10.0.7.5\tbox", "10.0.8.5\tbox");
    assertThat(of(kernel.open(network.namespace()), LinkAddress.class)).extracting(Object::toString)
        .anySatisfy(text -> assertThat(text).contains("eth0", "10.0.7.5"))
        .anySatisfy(text -> assertThat(text).contains("eth1", "10.0.8.5"));
    assertThat(networks.open(task(5, Cluster.network(7), Cluster.network(8)))).isSameAs(network);
  }

  @Test
  void reportsAnUpdateBeforeItIsWritten() {
    CompletableFuture<ClusterNetworks> reported = new CompletableFuture<>();
    networks.update(cluster().task(7, "web", "nodeid123", 5, true).message());
    // The first call of a listener follows the update on the loop, ahead of the timer that writes it.
    networks.subscribe(_ -> reported.complete(networks.state()));

    assertThat(reported.join().members("net7").endpoints()).containsOnlyKeys("task5");
  }

  @Test
  @Tag("data-plane-21")
  @Tag("data-plane-22")
  void nodeWithoutAddressPicksOneWhenPeerJoins() {
    networks.close();
    LinkAddress held = new LinkAddress("eth0", ADDRESS, 24);
    kernel.own().change(List.of(held), List.of());
    NodeNetworks alone = new NodeNetworks(new RealEnvironment(), "nodeid123", () -> IpAddress.LOOPBACK, kernel,
        recorder.helpers());
    started.add(alone);
    CompletableFuture<Void> notified = new CompletableFuture<>();
    alone.onDescriptionChange(() -> notified.complete(null));
    alone.configure(Node.newBuilder().setVXLANUDPPort(4789).build());

    ProcessNetwork network = alone.open(task(5, Cluster.network(7)));
    assertThat(alone.describe(NodeDescription.getDefaultInstance()).getEngine().getLabelsMap())
        .containsEntry("swarmd.network", "overlay").containsEntry("swarmd.network.address", "127.0.0.1");
    assertThat(kernel.open(network.namespace()).links()).extracting(Link::mtu).containsExactly(1450);

    kernel.own().change(List.of(), List.of(held));
    alone.update(cluster().task(7, "web", "nodeid123", 5, true).task(7, "web", "other", 6, true).message());

    await().untilAsserted(() -> {
      assertThat(kernel.create(OVERLAY).vxlan("vx0").map(Vxlan::local)).contains(ADDRESS);
      assertThat(of(kernel.create(OVERLAY), Forwarding.class)).hasSize(1);
    });
    assertThat(notified).isCompleted();
    assertThat(alone.describe(NodeDescription.getDefaultInstance()).getEngine().getLabelsMap())
        .containsEntry("swarmd.network.address", "192.0.2.1");
  }

  @Test
  void taskInRestoredStateServesOnlyWhileItIsUp(@TempDir Path directory) {
    networks.saveIn(directory.resolve("networks"));
    networks.configure(Node.newBuilder().setId("nodeid123").setVXLANUDPPort(4789).build());
    networks.update(cluster().task(7, "web", "nodeid123", 5, true).message());
    networks.close();

    networks = another();
    networks.saveIn(directory.resolve("networks"));
    networks.restore();
    networks.open(task(5, Cluster.network(7)));
    awaitServing(false);
    networks.setDown("task5", false);
    awaitServing(true);
    networks.setDown("task5", true);
    networks.update(cluster().task(7, "web", "nodeid123", 5, true).message());
    awaitServing(false);
  }

  private void awaitServing(boolean serving) {
    await().untilAsserted(() -> assertThat(recorder.applied()).extracting(LocalTask::serving).containsExactly(serving));
  }

  @Test
  void releasesTaskResources() {
    networks.open(task(5, Cluster.network(7)));

    networks.release("task5");

    assertThat(kernel.names("swarmd-nodeid12-t-")).isEmpty();
    assertThat(of(kernel.create(OVERLAY), Link.class)).hasSize(2);
    assertThat(recorder.calls()).contains("end of task5", "no ports of task5", "no way out of task5");
  }

  @Test
  void rejectsEncryptedNetworksWithoutTunnelAndCleansUp() {
    Network.Builder encrypted = Cluster.network(7).toBuilder();
    encrypted.getSpecBuilder().getDriverConfigBuilder().putOptions("encrypted", "");

    assertThatThrownBy(() -> networks.open(task(5, encrypted.build())))
        .hasMessage("network net7 is encrypted by IPsec, which only Docker Engines can do");
    assertThatThrownBy(() -> networks.open(task(5, Cluster.encrypted(7))))
        .hasMessage("network net7 is encrypted, and this node cannot encrypt traffic: this node was started without tunnels");
    assertThat(kernel.all()).isEmpty();
  }

  @Test
  void notifiesDnsOnceVirtualIpsWork() {
    ProcessNetwork network = networks.open(task(5, Cluster.network(7)));
    assertThat(recorder.calls()).contains("names of task5").doesNotContain("ready task5");

    networks.update(cluster().task(7, "web", "nodeid123", 5, true).message());

    await().untilAsserted(() -> assertThat(recorder.calls()).contains("ready task5"));
    assertThat(kernel.open(network.namespace()).listTable("ip", "swarmd")).contains("10.0.7.100");
  }

  @Test
  void appliesMultipartMessagesTogether() {
    networks.open(task(5, Cluster.network(7)));
    networks.update(cluster().message().toBuilder().setMore(true).build());
    networks.update(new Cluster().task(7, "web", "other", 6, true).message().toBuilder().setComplete(false).build());

    await().untilAsserted(() -> assertThat(recorder.calls()).contains("ready task5"));
    assertThat(kernel.create("swarmd-nodeid12-t-task5").filtered()).hasSize(1);
    assertThat(of(kernel.create(OVERLAY), Forwarding.class)).hasSize(1);
  }

  @Test
  void adoptsStateOfEarlierDaemon() {
    networks.open(task(5, Cluster.network(7)));
    networks.update(cluster().task(7, "web", "other", 6, true).message());
    await().untilAsserted(() -> assertThat(of(kernel.create(OVERLAY), Forwarding.class)).hasSize(1));
    networks.close();
    Map<String, Set<KernelObject>> left = kernel.all();
    kernel.create("swarmd-nodeid12-t-gone");
    kernel.create(OVERLAY).changes();

    NodeNetworks next = another();
    next.sweep(Set.of("task5"));
    next.open(task(5, Cluster.network(7)));
    assertThat(kernel.all()).isEqualTo(left);

    next.update(cluster().task(7, "web", "other", 8, true).message());
    await().untilAsserted(() -> assertThat(of(kernel.create(OVERLAY), Forwarding.class)).extracting(Object::toString)
        .allSatisfy(text -> assertThat(text).contains("02:42:0a:00:07:08")));
  }

  @Test
  void afterABootPublishedPortsDoNotWaitForFormerTasks() {
    networks.expect("task6");
    networks.open(task(5, Cluster.network(7)));
    networks.update(cluster().task(7, "web", "nodeid123", 5, true).message());
    await().untilAsserted(() -> assertThat(recorder.calls()).contains("ready task5"));
    networks.open(task(5, Cluster.network(7))); // waits for the end of that update

    assertThat(recorder.calls()).contains("ports of all");
  }

  @Test
  void failedDnsSetupOfAContainerIsRepeated() {
    ContainerNetwork container = new ContainerNetwork(kernel.create("sandbox").path(), "", List.of());
    recorder.failNamesOnce("task5");
    assertThatThrownBy(() -> networks.open(task(5, Cluster.network(7)), container)).hasMessage("the kernel is busy");

    networks.open(task(5, Cluster.network(7)), container);

    assertThat(recorder.calls()).contains("names of task5");
  }

  @Test
  void publishedPortsStayAsTheyWereUntilAllTasksAreFoundAgain() {
    networks.open(task(5, Cluster.network(7)));
    networks.close();
    networks = another();
    List.of("task5", "task6", "task7").forEach(networks::expect);
    networks.open(task(5, Cluster.network(7)));
    networks.update(cluster().task(7, "web", "nodeid123", 5, true).task(7, "web", "nodeid123", 6, true).message());
    await().untilAsserted(() -> assertThat(recorder.calls()).contains("ready task5"));
    networks.open(task(6, Cluster.network(7)));
    await().untilAsserted(() -> assertThat(recorder.calls()).contains("ready task6"));
    assertThat(recorder.calls()).doesNotContain("ports of all");

    networks.release("task7");

    await().untilAsserted(() -> assertThat(recorder.applied()).extracting(local -> local.task().getId())
        .containsExactlyInAnyOrder("task5", "task6"));
  }

  @Test
  void aContainerFindsItsInterfaceInTheNodesNamespace() {
    String link = networks.connect(new ContainerEndpoint(
        "0123456789abcdef", "task5", Cluster.network(7), Cluster.addresses(7, 5)));

    assertThat(link).isEqualTo("sw0123456789ab");
    assertThat(kernel.own().read()).anySatisfy(object -> assertThat(object.toString()).contains(link, "02:42:0a:00:07:05"));
    networks.disconnect("0123456789abcdef");
    assertThat(kernel.own().read()).noneSatisfy(object -> assertThat(object.toString()).contains(link));
  }

  @Test
  void containerIsReachableOnceGatewayIsKnown() {
    Path namespace = kernel.create("container").path();
    Task task = task(5, Cluster.network(7));
    networks.update(cluster().task(7, "web", "nodeid123", 5, true).message());

    networks.open(task, new ContainerNetwork(namespace, "", List.of()));
    networks.open(task, new ContainerNetwork(namespace, "docker_gwbridge", List.of("172.18.0.3")));

    await().untilAsserted(() -> assertThat(recorder.applied()).containsExactly(new LocalTask(
        task, new OutsideLink("docker_gwbridge", List.of(IpAddress.parse("172.18.0.3").orElseThrow())), true)));
    assertThat(kernel.create("container").filtered()).hasSize(1);
  }

  @Test
  void withdrawsTaskAfterManagerAnnouncement() {
    networks.open(task(5, Cluster.network(7)));
    networks.update(cluster().task(7, "web", "nodeid123", 5, true).message());
    CompletableFuture<Void> withdrawn = networks.withdraw("task5");
    await().untilAsserted(() -> assertThat(recorder.applied()).extracting(LocalTask::serving).containsExactly(false));

    networks.update(cluster().task(7, "web", "nodeid123", 5, false).message());

    await().untilAsserted(() -> assertThat(withdrawn).isCompleted());
    assertThat(networks.withdraw("another")).succeedsWithin(Withdrawals.MAX_WAIT);
  }

  @Test
  void theNodeHasALegInTheIngressNetworkWithoutTheAddressThere() {
    Network.Builder ingress = Cluster.network(3).toBuilder();
    ingress.getSpecBuilder().setIngress(true);
    Node node = Node.newBuilder().setId("nodeid123").addAttachments(
        NetworkAttachment.newBuilder().setNetwork(ingress).addAddresses("10.0.3.4/24")).build();
    Link leg = new Link("swarmd-ingress", 1450, Optional.of(MacAddress.parse("02:42:0a:00:03:04")), Optional.empty());
    networks.configure(node);

    await().untilAsserted(() -> assertThat(kernel.own().read()).contains(leg));
    assertThat(of(kernel.own(), LinkAddress.class)).hasSize(1);

    Neighbour other = new Neighbour("swarmd-ingress", ADDRESS, MacAddress.parse("02:42:0a:00:03:05"));
    kernel.own().change(List.of(), List.of(other));
    networks.configure(node);
    networks.withdraw("nobody").join();
    assertThat(kernel.own().read()).as("what the leg knows when the node is told again").contains(other);

    networks.configure(node.toBuilder().clearAttachments().build());
    await().untilAsserted(() -> assertThat(kernel.own().read()).doesNotContain(leg));
  }

  @Test
  void retriesAfterKernelError() {
    recorder.failOnce();

    networks.update(cluster().message());

    await().untilAsserted(() -> assertThat(recorder.calls()).contains("ports of all"));
  }

  /** The fake kernel cannot insert rules, so it rejects those for Docker's table. */
  @Test
  void reportsFirewallThatBlocksPublishedPorts() {
    kernel.own().filter("table ip docker-bridges {\n  chain filter-FORWARD { }\n}\n");
    networks.close();
    NetworkServices helpers = recorder.helpers();
    NodeNetworks publishing = new NodeNetworks(new RealEnvironment(), "nodeid123", () -> ADDRESS, kernel,
        new NetworkServices(helpers.names(), new Mesh(kernel), helpers.outside()));
    started.add(publishing);

    publishing.update(cluster().message());

    await().untilAsserted(() -> assertThat(publishing.describe(NodeDescription.getDefaultInstance()).getEngine()
        .getLabelsOrDefault("swarmd.network.ports.missing", "")).startsWith("Docker's table docker-bridges drops"));
  }

  @Test
  void leavingNodeRemovesEverything() {
    networks.open(task(5, Cluster.network(7)));
    kernel.create("swarmd-another1-n-net7");

    networks.erase();

    assertThat(kernel.names("swarmd-")).containsExactly("swarmd-another1-n-net7");
    assertThat(recorder.calls()).contains("no ports", "no way out");
  }

  @Test
  void onlyTasksWithNetworksOrPortsNeedSetup() {
    Task.Builder published = task(5).toBuilder();
    published.getEndpointBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80));
    Network.Builder host = Network.newBuilder();
    host.getSpecBuilder().getDriverConfigBuilder().setName("host");

    assertThat(networks.isNeededBy(task(5))).isFalse();
    assertThat(networks.isNeededBy(task(5, Cluster.network(7)))).isTrue();
    assertThat(networks.isNeededBy(published.build())).isTrue();
    assertThat(networks.isNeededBy(
        published.addNetworks(NetworkAttachment.newBuilder().setNetwork(host)).build())).isFalse();
  }

  @Test
  void reportsAMissingAddressAndAdjustsTasksWhenItReturns() {
    networks.close();
    LinkAddress held = new LinkAddress("eth0", ADDRESS, 24);
    kernel.own().change(List.of(held), List.of());
    NodeNetworks early = new NodeNetworks(new RealEnvironment(), "nodeid123", () -> ADDRESS,
        Optional.of(new Underlay(ADDRESS, 1450)), kernel, recorder.helpers());
    started.add(early);
    Path task = early.open(task(5, Cluster.network(7))).namespace();
    assertThat(kernel.open(task).links()).extracting(Link::mtu).containsExactly(1400);
    assertThat(early.describe(NodeDescription.getDefaultInstance()).getNetwork().getFaultsList())
        .filteredOn(fault -> fault.getCode() == NetworkFault.Code.ADDRESS_MISSING)
        .extracting(NetworkFault::getNextStep).containsExactly(NextStep.RESTORE_INTERFACE.text());

    kernel.own().change(List.of(), List.of(new Link("eth0", 1420, Optional.empty(), Optional.empty()), held));
    early.update(cluster().task(7, "web", "nodeid123", 5, true).message());

    await().untilAsserted(() -> assertThat(kernel.open(task).links()).extracting(Link::mtu).containsExactly(1370));
    assertThat(early.describe(NodeDescription.getDefaultInstance()).getNetwork().getFaultsList()).isEmpty();
  }
}
