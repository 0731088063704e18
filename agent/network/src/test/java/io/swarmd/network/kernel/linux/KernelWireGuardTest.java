package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.linux.FakeWireGuardKernel.Interface;
import io.swarmd.network.kernel.linux.FakeWireGuardKernel.Step;
import io.swarmd.network.tunnel.PeerStatus;
import io.swarmd.network.tunnel.PublicKey;
import io.swarmd.network.tunnel.TunnelDevice;
import io.swarmd.network.tunnel.TunnelPeer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests WireGuard interfaces against a fake kernel. */
class KernelWireGuardTest {

  private static final int PORT = 51820;

  private final FakeWireGuardKernel kernel = new FakeWireGuardKernel();
  private final LinuxNamespace own = namespace(FakeWireGuardKernel.OWN);
  private final LinuxNamespace inside = namespace(FakeWireGuardKernel.INSIDE);
  private final KernelWireGuard wireGuard =
      new KernelWireGuard(namespace -> kernel.genericSocket(namespace == inside ? FakeWireGuardKernel.INSIDE
          : FakeWireGuardKernel.OWN));

  private LinuxNamespace namespace(int number) {
    return new LinuxNamespace(new NamespaceFile(Path.of("/proc/self/ns/net"), number, true, number), kernel.routeSocket(number));
  }

  private Interface created() {
    return kernel.links.get(FakeWireGuardKernel.INSIDE).get("wg0");
  }

  private static PublicKey key(int number) {
    return new PublicKey(ByteString.copyFrom(ByteBuffer.allocate(PublicKey.LENGTH).putInt(number).array()));
  }

  private static IpAddress address(int number) {
    return IpAddress.ofIpv4(0x0A640000L + number);
  }

  private static InetSocketAddress endpoint(String address, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(address), port);
  }

  @Test
  void aNewInterfaceIsInsideAndItsSocketOutside() {
    try (TunnelDevice tunnel = wireGuard.open(own, inside, "wg0", PORT)) {
      assertThat(created().kind).isEqualTo("wireguard");
      assertThat(created().socketIn).isEqualTo(FakeWireGuardKernel.OWN);
      assertThat(created().up).isTrue();
      assertThat(created().port).isEqualTo(PORT);
      assertThat(tunnel.port()).isEqualTo(PORT);
      assertThat(tunnel.publicKey()).isEqualTo(TunnelKeys.publicKey(created().privateKey));
      assertThat(tunnel.peers()).isEmpty();
    }
  }

  @Test
  void aKeyMovesToANewInterface() {
    byte[] privateKey;
    PublicKey publicKey;
    try (TunnelDevice tunnel = wireGuard.open(own, inside, "wg0", PORT)) {
      privateKey = tunnel.privateKey();
      publicKey = tunnel.publicKey();
    }
    wireGuard.remove(inside, "wg0");
    try (TunnelDevice tunnel = wireGuard.open(own, inside, "wg0", PORT)) {
      tunnel.setPrivateKey(privateKey);

      assertThat(tunnel.publicKey()).isEqualTo(publicKey).isEqualTo(TunnelKeys.publicKey(created().privateKey));
    }
  }

  @Test
  void anExistingOneKeepsItsKeyAndPeers() {
    PublicKey first;
    TunnelPeer peer = new TunnelPeer(key(1), Optional.empty(), false, Set.of(address(1)));
    try (TunnelDevice tunnel = wireGuard.open(own, inside, "wg0", PORT)) {
      tunnel.change(List.of(), List.of(peer));
      first = tunnel.publicKey();
    }
    Interface before = created();
    try (TunnelDevice tunnel = wireGuard.open(own, inside, "wg0", PORT)) {
      assertThat(tunnel.publicKey()).isEqualTo(first);
      assertThat(tunnel.peers()).extracting(PeerStatus::settings).containsExactly(peer);
    }
    wireGuard.open(own, inside, "wg0", PORT + 1).close();
    assertThat(created().port).isEqualTo(PORT + 1);
    assertThat(created()).isSameAs(before);
  }

  /** A node gets a new namespace when its container restarts. */
  @Test
  void oneWhoseSocketIsElsewhereIsReplaced() {
    wireGuard.open(own, inside, "wg0", PORT).close();
    Interface first = created();
    LinuxNamespace later = new LinuxNamespace(new NamespaceFile(Path.of("/proc/self/ns/net"), FakeWireGuardKernel.OWN, true,
        "later"),
        kernel.routeSocket(FakeWireGuardKernel.OWN));
    wireGuard.open(later, inside, "wg0", PORT).close();
    Interface second = created();
    assertThat(second).isNotSameAs(first);

    second.socketGone = true;
    wireGuard.open(later, inside, "wg0", PORT).close();
    assertThat(created()).isNotSameAs(second);
  }

  @Test
  void anInterfaceOfWireguardGoIsReplaced() {
    kernel.links.get(FakeWireGuardKernel.INSIDE).put("wg0", new Interface(7, "tun", FakeWireGuardKernel.OWN));
    wireGuard.open(own, inside, "wg0", PORT).close();
    assertThat(created().kind).isEqualTo("wireguard");
    wireGuard.remove(inside, "wg0");
    wireGuard.remove(inside, "wg0");
    assertThat(created()).isNull();
  }

  @Test
  void peersAreReadAsTheyWerePut() {
    TunnelPeer first = new TunnelPeer(key(1), Optional.of(endpoint("192.0.2.1", 51820)), true,
        Set.of(address(1), IpAddress.parse("2001:db8::5").orElseThrow()));
    TunnelPeer second = new TunnelPeer(key(2), Optional.of(endpoint("2001:db8::1", 65535)), false, Set.of());
    try (TunnelDevice tunnel = wireGuard.open(own, inside, "wg0", PORT)) {
      tunnel.change(List.of(key(9)), List.of(first, second));
      assertThat(tunnel.peers()).extracting(PeerStatus::settings).containsExactly(first, second);
      assertThat(HexFormat.of().formatHex(created().peers.values().iterator().next().endpoint))
          .as("family, port and address as in C").endsWith("ca6cc00002010000000000000000");
      assertThat(tunnel.peers().getFirst().lastHandshake()).isEmpty();
      created().peers.values().forEach(peer -> peer.handshakeSeconds = 1_800_000_000);

      tunnel.change(List.of(key(2)), List.of(new TunnelPeer(key(1), Optional.empty(), false, Set.of(address(3)))));
      assertThat(tunnel.peers()).containsExactly(new PeerStatus(
          new TunnelPeer(key(1), first.endpoint(), false, Set.of(address(3))),
          Optional.of(Instant.ofEpochSecond(1_800_000_000, 5)), 1L << 40, 7));
    }
  }

  @Test
  @Tag("encrypted-networks-30")
  void aThousandPeersAndAsManyAddressesOfOneFitIntoSeveralMessages() {
    List<TunnelPeer> peers = IntStream.range(0, 1000).mapToObj(number -> new TunnelPeer(key(number),
        Optional.of(endpoint("2001:db8::1", 51820)), true, Set.of(address(number)))).toList();
    TunnelPeer relay = new TunnelPeer(key(5000), Optional.empty(), true,
        IntStream.range(2000, 5000).mapToObj(number -> new IpAddress(1, number)).collect(Collectors.toSet()));
    try (TunnelDevice tunnel = wireGuard.open(own, inside, "wg0", PORT)) {
      int changes = kernel.changes;
      tunnel.change(List.of(), peers);
      tunnel.change(List.of(), List.of(relay));
      assertThat(kernel.changes - changes).isBetween(3, 12);
      assertThat(tunnel.peers()).extracting(PeerStatus::settings).hasSize(1001).containsAll(peers).contains(relay);
      tunnel.change(peers.stream().map(TunnelPeer::key).toList(), List.of());
      assertThat(tunnel.peers()).extracting(PeerStatus::settings).containsExactly(relay);
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "CREATE      | 95 | cannot create the WireGuard interface wg0: Operation not supported",
      "CREATE      | 1  | cannot create the WireGuard interface wg0: Operation not permitted; this requires root",
      "FIND_FAMILY | 2  | cannot talk to the kernel's WireGuard: No such file or directory",
      "BRING_UP    | 98 | UDP port 51820 of this node is in use, and encrypted networks need it: stop the program that has it",
      "CHANGE      | 98 | UDP port 51820 of this node is in use, and encrypted networks need it: stop the program that has it",
      "CHANGE      | 1  | cannot set the port of the WireGuard interface wg0: Operation not permitted; this requires root"})
  void explainsKernelErrorAndCleansUp(Step step, int errno, String message) {
    int sockets = kernel.openSockets;
    kernel.refusals.put(step, errno);
    assertThatThrownBy(() -> wireGuard.open(own, inside, "wg0", PORT))
        .isInstanceOfSatisfying(KernelException.class, refusal -> assertThat(refusal.errno()).isEqualTo(errno))
        .hasMessageStartingWith(message);
    assertThat(created()).isNull();
    assertThat(kernel.openSockets).isEqualTo(sockets);
  }
}
