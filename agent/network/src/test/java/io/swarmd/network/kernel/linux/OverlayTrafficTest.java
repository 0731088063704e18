package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.EchoSocket;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.TrafficTap;
import io.swarmd.network.kernel.Vxlan;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two nodes as namespaces on a common network. Each has a task in an overlay network that spans both. */
@Tag("longer")
class OverlayTrafficTest {

  private static final int MTU = 1450;

  @RegisterExtension
  private final Namespaces namespaces = new Namespaces();

  /** A node with its part of the overlay network and one task. */
  private record Node(NetworkNamespace own, NetworkNamespace network, NetworkNamespace task, int number) {

    IpAddress underlay() {
      return ip("192.0.2." + number);
    }

    IpAddress ipv4() {
      return ip("10.0.1." + number);
    }

    IpAddress ipv6() {
      return ip("fd00:1::" + number);
    }

    MacAddress mac() {
      return MacAddress.of(ipv4());
    }

    List<KernelObject> wayTo(Node other) {
      return List.of(new Neighbour("vx0", other.ipv4(), other.mac()), new Neighbour("vx0", other.ipv6(), other.mac()),
          new Forwarding("vx0", other.mac(), other.underlay()));
    }
  }

  private static IpAddress ip(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private static Link link(String name, String bridge) {
    return new Link(name, MTU, Optional.empty(), Optional.ofNullable(bridge));
  }

  private Node node(int number) {
    Node node = new Node(namespaces.create("node" + number), namespaces.create("network" + number),
        namespaces.create("task" + number), number);
    node.network().addBridge("br0");
    node.own().addVxlan(new Vxlan("vx0", 4097, 4789, node.underlay(), MTU), node.network());
    node.network().addVeth("h0", node.task(), "eth0", MTU);
    node.network().change(List.of(), List.of(link("br0", null), link("vx0", "br0"), link("h0", "br0")));
    node.task().change(List.of(), List.of(new Link("eth0", MTU, Optional.of(node.mac()), Optional.empty()),
        new LinkAddress("eth0", node.ipv4(), 24), new LinkAddress("eth0", node.ipv6(), 64)));
    return node;
  }

  private Node[] nodes() {
    Node one = node(1);
    Node two = node(2);
    one.own().addVeth("wire", two.own(), "wire", 1500);
    for (Node node : List.of(one, two)) {
      node.own().change(List.of(), List.of(
          new Link("wire", 1500, Optional.empty(), Optional.empty()), new LinkAddress("wire", node.underlay(), 24)));
    }
    return new Node[] {one, two};
  }

  /** Sends until a datagram arrives, because new interfaces take a moment to come up. */
  private static void reaches(Node from, Node to, IpAddress source, IpAddress target) throws IOException {
    InetSocketAddress address = new InetSocketAddress(target.toString(), 7000);
    try (DatagramChannel server = to.task().datagram(address);
        DatagramChannel client = from.task().datagram(new InetSocketAddress(source.toString(), 0))) {
      server.configureBlocking(false);
      ByteBuffer received = ByteBuffer.allocate(MTU);
      Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20)).until(() -> {
        client.send(ByteBuffer.wrap(new byte[] {1}), address);
        return client.getLocalAddress().equals(server.receive(received.clear()));
      });
    }
  }

  @Test
  void tasksReachEachOtherThroughTheNetwork() throws IOException {
    Node[] nodes = nodes();
    nodes[0].network().change(List.of(), nodes[0].wayTo(nodes[1]));
    nodes[1].network().change(List.of(), nodes[1].wayTo(nodes[0]));
    reaches(nodes[0], nodes[1], nodes[0].ipv4(), nodes[1].ipv4());
    reaches(nodes[0], nodes[1], nodes[0].ipv6(), nodes[1].ipv6());
    assertThat(nodes[0].network().read()).containsAll(nodes[0].wayTo(nodes[1]));
  }

  @Test
  void tapNoticesOutgoingPacketsOfProgramsButNoProbes() throws IOException {
    Node[] nodes = nodes();
    Node here = nodes[0];
    Node there = nodes[1];
    here.network().change(List.of(), here.wayTo(there));
    there.network().change(List.of(), there.wayTo(here));
    reaches(here, there, here.ipv4(), there.ipv4());
    try (TrafficTap tap = here.network().trafficTap("vx0"); EchoSocket probes = here.network().echoSocket("vx0")) {
      CompletableFuture<Void> first = tap.nextPacket();
      probes.send(new EchoSocket.Host(here.ipv4(), here.mac()), new EchoSocket.Host(there.ipv4(), there.mac()), 100, 1);
      Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !probes.receive().isEmpty());
      reaches(there, here, there.ipv4(), here.ipv4());
      assertThat(tap.takePackets()).isFalse();
      assertThat(first).isNotDone();

      for (Function<Node, IpAddress> family : List.<Function<Node, IpAddress>>of(Node::ipv4, Node::ipv6)) {
        CompletableFuture<Void> next = tap.nextPacket();
        reaches(here, there, family.apply(here), family.apply(there));
        assertThat(next).succeedsWithin(Duration.ofSeconds(60));
        assertThat(tap.takePackets()).isTrue();
        assertThat(tap.takePackets()).isFalse();
      }
    }
  }

  /**
   * The bridge has learned the address on a local port. Then managers announce it on another node, while the old owner keeps
   * sending.
   */
  @Test
  @Tag("data-plane-3")
  void newEntryOverridesLearnedAndOlderEntries() throws IOException {
    Node[] nodes = nodes();
    Node here = nodes[0];
    Node there = nodes[1];
    Node before = new Node(here.own(), here.network(), namespaces.create("before"), 2);
    here.network().addVeth("h1", before.task(), "eth0", MTU);
    here.network().change(List.of(), List.of(link("h1", "br0")));
    before.task().change(List.of(), List.of(new Link("eth0", MTU, Optional.of(there.mac()), Optional.empty()),
        new LinkAddress("eth0", there.ipv4(), 24)));
    reaches(before, here, there.ipv4(), here.ipv4());
    Forwarding elsewhere = new Forwarding("vx0", there.mac(), ip("192.0.2.99"));
    here.network().change(List.of(), List.of(elsewhere));

    here.network().change(List.of(), here.wayTo(there));
    there.network().change(List.of(), there.wayTo(here));
    assertThat(here.network().read()).containsAll(here.wayTo(there)).doesNotContain(elsewhere);
    reaches(before, here, there.ipv4(), here.ipv4());
    reaches(here, there, here.ipv4(), there.ipv4());
  }
}
