package io.swarmd.network;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.kernel.Vxlan;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who can reach a task on node 1 with VXLAN packets of their own. */
@Tag("longer")
class VxlanSendersTest extends OverlayMachines {

  private static final int PORT = 9999;
  private static final IpAddress TASK = address("10.0.7.5");
  private static final IpAddress NODE = Machines.address(1);

  private DatagramChannel receiver;
  private NetworkNamespace peerTask;

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  @BeforeEach
  void startTasks() {
    receiver = run(1, 5).datagram(new InetSocketAddress("0.0.0.0", PORT));
    open.add(receiver);
    peerTask = run(2, 6);
    update(5, 6);
    awaitResponse(peerTask, TASK.toString(), "5");
  }

  /** Gives a machine an interface in the task's network, as anybody can who guesses its id and addresses. */
  private static NetworkNamespace joinUninvited(NetworkNamespace machine, IpAddress source, IpAddress destination) {
    machine.addVxlan(new Vxlan("vx0", 4007, 4789, source, 1400), machine);
    machine.change(List.of(), List.of(new Link("vx0", 0, Optional.empty(), Optional.empty()),
        new LinkAddress("vx0", address("10.0.7.99"), 24), new Neighbour("vx0", TASK, MacAddress.of(TASK)),
        new Forwarding("vx0", MacAddress.of(TASK), destination)));
    return machine;
  }

  private static void routeThrough(NetworkNamespace machine, String link, IpAddress router) {
    machine.change(List.of(), List.of(new Neighbour(link, router, MacAddress.of(router)),
        new Route(Route.MAIN, new Subnet(NODE, 32), Optional.of(router), link)));
  }

  private NetworkNamespace neighbor() {
    return joinUninvited(machines.plugIn(3).own(), Machines.address(3), NODE);
  }

  private static void send(NetworkNamespace from, int mark) throws IOException {
    try (DatagramChannel channel = from.datagram(new InetSocketAddress("0.0.0.0", 0))) {
      channel.send(ByteBuffer.wrap(new byte[] {(byte) mark}), new InetSocketAddress(TASK.toString(), PORT));
    }
  }

  /** A later datagram of the other task shows that the sender's one was dropped. */
  private boolean reachesTask(NetworkNamespace sender) throws IOException {
    send(sender, 1);
    send(peerTask, 0);
    ByteBuffer mark = ByteBuffer.allocate(1);
    int received = 0;
    do {
      receiver.receive(mark.clear());
      received += mark.get(0);
    } while (mark.get(0) != 0);
    return received > 0;
  }

  /** Also shows that the sender's packets are valid. */
  private void assertDroppedUnlessAllowed(NetworkNamespace sender, IpAddress source) throws IOException {
    assertThat(reachesTask(sender)).isFalse();
    nodes.values().forEach(node -> node.allowSenders(List.of(new Subnet(source, 32))));
    update(5, 6);
    await().until(() -> reachesTask(sender));
  }

  @Test
  void aNeighborReachesTasksOnlyWhileItIsANode() throws IOException {
    NetworkNamespace neighbor = neighbor();
    assertThat(reachesTask(neighbor)).isFalse();

    kernels.put(3, machines.kernel(neighbor));
    update(5, 6);
    await().until(() -> reachesTask(neighbor));

    kernels.remove(3);
    update(5, 6);
    await().until(() -> !reachesTask(neighbor));
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.3, 192.0.2.1, 1", "192.0.2.3, 10.0.1.1, 1", "10.0.1.2, 192.0.2.1, 1", "10.0.1.2, 10.0.1.1, 1",
      "192.0.2.3, 192.0.2.255, 1", "10.0.1.4, 10.0.1.1, 2"})
  void thePublicInterfaceIsClosedAlsoToForgedAddresses(String source, String destination, int entry) throws IOException {
    kernels.put(4, machines.plugIn(4));
    update(5, 6);
    Stream.of(1, 2).map(kernels::get).forEach(node ->
        await().until(() -> node.own().listTable("ip", "swarmd_vxlan").contains("10.0.1.4")));
    kernels.get(entry).own().setIfSupported(
        Map.of("ipv4/ip_forward", "1", "ipv4/conf/all/rp_filter", "0", "ipv4/conf/up0/rp_filter", "0"));
    NetworkNamespace outsider = machines.outsider(3);
    outsider.change(List.of(), Stream.of(2, 4).map(node -> new LinkAddress("up0", Machines.address(node), 32)).toList());
    routeThrough(outsider, Provider.PUBLIC_LINK, Provider.publicIpv4(entry));

    assertDroppedUnlessAllowed(joinUninvited(outsider, address(source), address(destination)), address(source));
  }

  /** Node 4 has only another network than the task's. */
  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void aContainerCannotSendWithTheAddressOfItsNode(int number) throws IOException {
    kernels.put(4, machines.plugIn(4));
    nodes.put(4, machines.start(4, kernels.get(4), recorder));
    nodes.get(4).open(task(9).toBuilder().setNetworks(0,
        NetworkAttachment.newBuilder().setNetwork(Cluster.network(8)).addAllAddresses(Cluster.addresses(8, 9))).build());
    update(5, 6);
    kernels.values().forEach(kernel -> await().until(() -> kernel.own().listTable("ip", "swarmd_vxlan").contains("10.0.1.4")));
    machines.addCable("docker");
    NetworkNamespace node = kernels.get(number).own();
    IpAddress gateway = address("198.51.100.1");
    machines.plugIn(node, "docker2", "docker", "docker0", gateway);
    node.set("ipv4/ip_forward", "1");
    node.filter("table ip nat { chain leaving { type nat hook postrouting priority 100; masquerade; }; }\n");
    // On some kernels, NAT spoils the outer checksum of a packet whose inner one is still to be computed. Zero means none.
    node.filter("table ip plain { chain leaving { type filter hook postrouting priority 200; "
        + "ct status snat udp dport 4789 udp checksum set 0; }; }\n");
    IpAddress source = address("198.51.100.3");
    NetworkNamespace container = machines.plugIn(3, "docker", source);
    routeThrough(container, "eth0", gateway);

    assertDroppedUnlessAllowed(joinUninvited(container, source, NODE), source);
  }

  @Test
  void theFilterIsRestoredAndOutlivesTheDaemonButNotTheNode() throws IOException {
    NetworkNamespace neighbor = neighbor();
    NetworkNamespace node = kernels.get(1).own();
    machines.runNft(1, "flush ruleset");
    await().until(() -> !reachesTask(neighbor));

    nodes.get(1).close();
    nodes.put(1, machines.start(1, kernels.get(1), recorder));
    assertThat(reachesTask(neighbor)).isFalse();

    nodes.get(1).erase();
    assertThat(node.listTable("ip", "swarmd_vxlan")).isEmpty();
  }
}
