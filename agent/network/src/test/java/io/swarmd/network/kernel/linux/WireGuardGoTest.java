package io.swarmd.network.kernel.linux;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Vxlan;
import io.swarmd.network.tunnel.PeerStatus;
import io.swarmd.network.tunnel.PublicKey;
import io.swarmd.network.tunnel.TunnelDevice;
import io.swarmd.network.tunnel.TunnelPeer;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests tunnels of wireguard-go between two nodes, which are namespaces on a common network. */
@Needs({"root", "wireguard-go", "wg"})
@Timeout(TEST_SECONDS)
class WireGuardGoTest {

  private static final int PORT = 51820;
  private static final int MTU = 1370;
  private static final String LINK = "wg0";

  @RegisterExtension
  private final Namespaces namespaces = new Namespaces();

  private final WireGuardGo wireGuard = WireGuardGo.find().orElseThrow();
  private Node one;
  private Node two;

  /**
   * A node.
   *
   * @param tunnels the namespace of its WireGuard interface
   * @param network the namespace of an overlay network
   */
  private record Node(int number, NetworkNamespace own, NetworkNamespace tunnels, NetworkNamespace network) {

    IpAddress address(String network) {
      return IpAddress.parse(network + "." + number).orElseThrow();
    }

    IpAddress inner() {
      return address("100.64.0");
    }

    TunnelPeer asPeer(TunnelDevice device) {
      return new TunnelPeer(device.publicKey(), Optional.of(new InetSocketAddress("192.0.2." + number, PORT)), false,
          Set.of(inner()));
    }
  }

  @BeforeEach
  void connectTwoNodes() {
    one = node(1);
    two = node(2);
    one.own().addVeth("wire", two.own(), "wire", 1500);
    for (Node node : List.of(one, two)) {
      node.own().change(List.of(), List.of(up("wire"), new LinkAddress("wire", node.address("192.0.2"), 24)));
    }
  }

  @AfterEach
  void remove() {
    for (Node node : List.of(one, two)) {
      wireGuard.remove(node.tunnels(), LINK);
      node.own().close();
      node.tunnels().close();
      node.network().close();
    }
  }

  private Node node(int number) {
    return new Node(number, namespaces.create("own" + number), namespaces.create("tunnels" + number),
        namespaces.create("network" + number));
  }

  private static Link up(String name) {
    return new Link(name, 0, Optional.empty(), Optional.empty());
  }

  private TunnelDevice open(Node node) {
    return wireGuard.open(node.own(), node.tunnels(), LINK, PORT);
  }

  private static PublicKey key(int number) {
    return new PublicKey(ByteString.copyFrom(ByteBuffer.allocate(PublicKey.LENGTH).putInt(number).array()));
  }

  /** Gives a node its inner address, and an overlay network with a path to the other node. */
  private static void addNetwork(Node node, Node other) {
    node.tunnels().change(List.of(), List.of(new LinkAddress(LINK, node.inner(), 24)));
    node.tunnels().addVxlan(new Vxlan("vx0", 4097, 4789, node.inner(), MTU), node.network());
    IpAddress far = other.address("10.0.1");
    node.network().change(List.of(), List.of(new Link("vx0", MTU, Optional.of(MacAddress.of(node.address("10.0.1"))),
            Optional.empty()), new LinkAddress("vx0", node.address("10.0.1"), 24),
        new Neighbour("vx0", far, MacAddress.of(far)), new Forwarding("vx0", MacAddress.of(far), other.inner())));
  }

  /** Sends until a datagram arrives. */
  private static void reaches(Node from, Node to) throws IOException {
    InetSocketAddress address = new InetSocketAddress("10.0.1." + to.number(), 7000);
    try (DatagramChannel server = to.network().datagram(address);
        DatagramChannel client = from.network().datagram(new InetSocketAddress("10.0.1." + from.number(), 0))) {
      server.configureBlocking(false);
      ByteBuffer received = ByteBuffer.allocate(MTU);
      Waits.await().pollInterval(Duration.ofMillis(20)).until(() -> {
        client.send(ByteBuffer.wrap(new byte[] {1}), address);
        return client.getLocalAddress().equals(server.receive(received.clear()));
      });
    }
  }

  /** Returns what users see of the first node's tunnel. */
  private String shownByWg() throws IOException {
    Process wg = new ProcessBuilder("wg", "show", WireGuardGo.initialName((LinuxNamespace) one.tunnels(), LINK))
        .redirectErrorStream(true).start();
    return new String(wg.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  @Tag("encrypted-networks-13")
  void trafficContinuesAfterDaemonLosesState() throws IOException {
    PublicKey key;
    PeerStatus before;
    try (TunnelDevice first = open(one); TunnelDevice second = open(two)) {
      first.change(List.of(), List.of(two.asPeer(second)));
      second.change(List.of(), List.of(one.asPeer(first)));
      addNetwork(one, two);
      addNetwork(two, one);
      reaches(one, two);
      key = first.publicKey();
      before = first.peers().getFirst();
      assertThat(before.lastHandshake()).isPresent();
      assertThat(before.settings()).isEqualTo(two.asPeer(second));
      assertThat(before.sentBytes()).isPositive();
    }

    try (TunnelDevice again = new WireGuardGo(wireGuard.program()).open(one.own(), one.tunnels(), LINK, PORT)) {
      assertThat(again.publicKey()).isEqualTo(key);
      again.change(List.of(key(9)), List.of(before.settings()));
      reaches(two, one);
      assertThat(again.peers()).singleElement().satisfies(peer ->
          assertThat(peer.lastHandshake()).as("the session is the same").isEqualTo(before.lastHandshake()));
      assertThat(shownByWg()).contains("peer: " + before.settings().key());
      again.change(List.of(before.settings().key()), List.of());
      assertThat(again.peers()).isEmpty();
    }
  }

  @Test
  @Tag("encrypted-networks-25")
  void restartsExitedProgramWithNewKey() {
    PublicKey before;
    try (TunnelDevice device = open(one)) {
      before = device.publicKey();
      one.tunnels().change(List.of(up(LINK)), List.of());
      Waits.await().untilAsserted(() -> assertThatThrownBy(device::peers).isInstanceOf(KernelException.class)
          .hasMessageStartingWith("wireguard-go does not respond, so encrypted networks have no traffic: "));
    }
    try (TunnelDevice device = open(one)) {
      assertThat(device.publicKey()).isNotEqualTo(before);
      assertThat(one.tunnels().links()).extracting(Link::name).containsExactly(LINK);
    }
    wireGuard.remove(one.tunnels(), LINK);
    wireGuard.remove(one.tunnels(), LINK);
    assertThat(one.tunnels().links()).isEmpty();
  }

  /** Opens a tunnel in another process, which prints the key and keeps running. */
  public static void main(String[] names) throws IOException {
    LinuxKernel kernel = new LinuxKernel();
    TunnelDevice device =
        WireGuardGo.find().orElseThrow().open(kernel.create(names[0]), kernel.create(names[1]), LINK, PORT);
    System.out.println(device.publicKey());
    System.in.read();
  }

  @Test
  @Tag("encrypted-networks-13")
  void aKilledSwarmdLeavesItRunning() throws IOException {
    Process swarmd = new ProcessBuilder("setsid", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
        WireGuardGoTest.class.getName(), namespaces.name("own1"), namespaces.name("tunnels1")).redirectErrorStream(true).start();
    String key = swarmd.inputReader().readLine();
    Process kill = new ProcessBuilder("kill", "-KILL", "--", "-" + swarmd.pid()).start();
    assertThat(kill.onExit().join().exitValue()).as("all processes of its group are killed").isZero();
    assertThat(swarmd.onExit().join().exitValue()).isNotZero();
    try (TunnelDevice device = open(one)) {
      assertThat(device.publicKey()).hasToString(key);
    }
  }

  @Test
  void replacesLeftoversOfInterruptedOpen() {
    String firstName = WireGuardGo.initialName((LinuxNamespace) one.tunnels(), LINK);
    wireGuard.start((LinuxNamespace) one.own(), firstName);
    WireGuardGoTunnel.of(firstName, PORT).close(); // the program has the interface and the port now
    open(one).close();
    assertThat(one.tunnels().links()).extracting(Link::name).containsExactly(LINK);
    one.own().change(List.of(), List.of(up("wire")));
    assertThatThrownBy(() -> one.own().change(List.of(), List.of(up(firstName)))).hasMessageContaining("there is no interface");
  }

  /** After a restart, a container with a node has another namespace. */
  @Test
  void oneWhoseSocketIsInAFormerNamespaceIsReplaced() {
    PublicKey key;
    try (TunnelDevice device = open(one)) {
      key = device.publicKey();
    }
    try (NetworkNamespace later = namespaces.create("later");
        TunnelDevice device = wireGuard.open(later, one.tunnels(), LINK, PORT)) {
      assertThat(device.publicKey()).isNotEqualTo(key);
      Waits.await().until(() -> later.isServed(true, PORT));
      assertThat(one.own().isServed(true, PORT)).isFalse();
    }
  }

  @Test
  void theInterfaceOfADeletedNamespaceIsRemoved() {
    try (NetworkNamespace shortLived = namespaces.create("short")) {
      wireGuard.open(one.own(), shortLived, LINK, PORT).close();
      namespaces.kernel.delete(namespaces.name("short"));
      wireGuard.remove(shortLived, LINK);
      open(one).close();
    }
  }

  @Test
  void exitsWhenNamespaceIsDeleted() {
    String firstName;
    try (NetworkNamespace shortLived = namespaces.create("short")) {
      wireGuard.open(one.own(), shortLived, LINK, PORT).close();
      firstName = WireGuardGo.initialName((LinuxNamespace) shortLived, LINK);
      assertThat(WireGuardGoTunnel.isServed(firstName)).isTrue();
      namespaces.kernel.delete(namespaces.name("short"));
    }
    Waits.await().until(() -> !WireGuardGoTunnel.isServed(firstName));
  }

  @Test
  @Tag("encrypted-networks-18")
  void reportsPortInUse() throws IOException {
    String message = "UDP port 51820 of this node is in use, and encrypted networks need it: stop the program that has it";
    try (DatagramChannel other = one.own().datagram(new InetSocketAddress("0.0.0.0", PORT))) {
      assertThat(other.isOpen()).isTrue();
      assertThatThrownBy(() -> open(one)).isInstanceOf(KernelException.class).hasMessageStartingWith(message);
      assertThat(one.tunnels().links()).isEmpty();
    }
    open(one).close();
    Waits.await().until(() -> one.own().isServed(true, PORT));
    try (DatagramChannel other = one.own().datagram(new InetSocketAddress("0.0.0.0", PORT + 1))) {
      assertThat(other.isOpen()).isTrue();
      assertThatThrownBy(() -> wireGuard.open(one.own(), one.tunnels(), LINK, PORT + 1))
          .hasMessageStartingWith("UDP port 51821 ");
      assertThat(one.own().isServed(true, PORT)).as("it goes on with the former port").isTrue();
    }
    wireGuard.open(one.own(), one.tunnels(), LINK, PORT + 1).close();
    assertThat(one.own().isServed(true, PORT + 1)).isTrue();
  }

  @Test
  @Tag("encrypted-networks-30")
  void acceptsThousandPeersAtOnce() {
    List<TunnelPeer> peers = IntStream.range(0, 1000).mapToObj(number -> new TunnelPeer(key(number + 1), Optional.empty(), true,
        Set.of(IpAddress.ofIpv4(0x64400100L + number), new IpAddress(1, number)))).toList();
    try (TunnelDevice device = open(one)) {
      device.change(List.of(), peers);
      assertThat(device.peers()).extracting(PeerStatus::settings).containsExactlyInAnyOrderElementsOf(peers);
      device.change(peers.stream().map(TunnelPeer::key).toList(), List.of());
      assertThat(device.peers()).isEmpty();
    }
  }
}
