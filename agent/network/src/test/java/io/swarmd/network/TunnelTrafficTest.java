package io.swarmd.network;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Network;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Traffic in encrypted networks, within one site. */
@Tag("longer")
class TunnelTrafficTest extends TunnelMachines {

  private static final int IPV4_AND_UDP_BYTES = 28;

  private NetworkNamespace one;
  private NetworkNamespace other;

  /** Starts two nodes with a task each. */
  private void connect(Network network) {
    node(1);
    node(2);
    one = run(5, 1, network);
    other = run(6, 2, network);
    awaitResponse(one, network, 6);
  }

  @Test
  @Tag("encrypted-networks-1")
  @Tag("encrypted-networks-2")
  @Tag("encrypted-networks-21")
  void onlyTheTrafficOfEncryptedNetworksIsEncrypted() throws Exception {
    connect(ENCRYPTED);
    assertThat(Greeter.query(one, "10.0.8.6")).isEqualTo("6");
    assertThat(Greeter.query(one, "fd00:8::6")).isEqualTo("6");
    assertThat(machines.clearPackets()).isZero();

    NetworkNamespace plain = run(7, 1, PLAIN);
    run(8, 2, PLAIN);
    awaitResponse(plain, PLAIN, 8);
    assertThat(machines.clearPackets()).isPositive();
  }

  @Test
  @Tag("encrypted-networks-13")
  void aRestartLosesNothing() throws Exception {
    connect(ENCRYPTED);
    try (Pings pings = new Pings(one, ENCRYPTED, 6)) {
      pings.awaitMore(10);
      restart(1);
      restart(2);
      pings.awaitMore(20);
      assertInterruptedLessThan(pings, Duration.ofMillis(500));
    }
  }

  @Test
  @Tag("encrypted-networks-33")
  void trafficResumesAfterARebootWithoutManagers() throws Exception {
    connect(ENCRYPTED);
    managers.setPaused(true);
    Path key = savedState(1).resolveSibling("tunnel-key");

    reboot(1);
    nodes.get(1).restore();
    NetworkNamespace again = run(5, 1, ENCRYPTED);

    awaitResponse(again, ENCRYPTED, 6, Duration.ofSeconds(10));
    awaitResponse(other, ENCRYPTED, 5, Duration.ofSeconds(10));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key))).isEqualTo("rw-------");
    nodes.get(1).erase();
    assertThat(key).doesNotExist();
  }

  @Test
  @Tag("encrypted-networks-19")
  void maxSizePacketsAreNotFragmented() throws Exception {
    connect(ENCRYPTED);
    InetSocketAddress to = new InetSocketAddress("10.0.8.6", 7000);
    try (DatagramChannel server = other.datagram(to);
        DatagramChannel client = one.datagram(new InetSocketAddress("0.0.0.0", 0))) {
      client.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, true);
      client.send(ByteBuffer.allocate(1320 - IPV4_AND_UDP_BYTES), to);
      ByteBuffer received = ByteBuffer.allocate(2000);
      server.receive(received);
      assertThat(received.position()).isEqualTo(1320 - IPV4_AND_UDP_BYTES);
      assertThat(machines.fragments()).isZero();
      assertThatThrownBy(() -> client.send(ByteBuffer.allocate(1321 - IPV4_AND_UDP_BYTES), to)).isInstanceOf(IOException.class);
    }
  }

  @Test
  @Tag("encrypted-networks-20")
  void largeTransfersArriveAlsoWithTooLargePackets() throws Exception {
    Network.Builder large = ENCRYPTED.toBuilder();
    large.getDriverStateBuilder().putOptions("com.docker.network.driver.mtu", "1580");
    connect(large.build());
    assertThat(one.links()).anySatisfy(link -> assertThat(link.mtu()).isEqualTo(1450));

    assertThat(transfer(one, other, "10.0.8.6", 3_000_000)).isEqualTo(3_000_000);
  }

  @Test
  @Tag("encrypted-networks-23")
  @Tag("encrypted-networks-29")
  void peersFollowMovedTaskAndDropNodesWithoutTasks() {
    connect(ENCRYPTED);
    node(3);
    nodes.get(2).release("task6");

    run(6, 3, ENCRYPTED);

    awaitResponse(one, ENCRYPTED, 6);
    await().untilAsserted(() -> assertThat(peers(1)).hasSize(1));
    managers.end(6);
    await().untilAsserted(() -> assertThat(peers(1)).isEmpty());
  }

  @Test
  @Tag("encrypted-networks-30")
  void addingThousandNodesDoesNotInterruptTraffic() throws Exception {
    connect(ENCRYPTED);
    try (Pings pings = new Pings(one, ENCRYPTED, 6)) {
      pings.awaitMore(10);

      managers.addFakeNodes(1000, ENCRYPTED);

      await().atMost(FAILOVER_TIME).until(() -> peers(1).size() == 1001);
      pings.awaitMore(10);
      assertInterruptedLessThan(pings, Duration.ofSeconds(1));
    }
  }

  /** Packets flow continuously while other programs delete the objects that keep them encrypted. */
  @Test
  @Tag("encrypted-networks-24")
  @Tag("encrypted-networks-25")
  void repairsDeletionsWithoutLeakingCleartext() throws Exception {
    connect(ENCRYPTED);
    try (Pings pings = new Pings(one, ENCRYPTED, 6); Pings back = new Pings(other, ENCRYPTED, 5)) {
      pings.awaitMore(10);
      tunnel(1).change(List.of(new Link("wg0", 0, Optional.empty(), Optional.empty())), List.of());
      pings.awaitMore(10);
      changePeers(2, (device, keys) -> device.change(keys, List.of()));
      pings.awaitMore(10);
      String tunnel = tunnel(2).path().getFileName().toString();
      kernels.get(2).delete(tunnel);
      await().atMost(FAILOVER_TIME).until(() -> !kernels.get(2).names(tunnel).isEmpty());
      pings.awaitMore(10);
      back.awaitMore(10);
    }
    assertThat(machines.clearPackets()).isZero();
  }

  @Test
  void tasksBehindABlockedTunnelAreAvoided() {
    connect(ENCRYPTED);
    AtomicReference<Set<String>> suspects = new AtomicReference<>(Set.of());
    nodes.get(1).subscribe(view -> suspects.set(view.members(ENCRYPTED.getId()).suspects()));
    // Only a task that has answered can be suspected.
    other.filter("table ip probes { chain out { type filter hook output priority 0; icmp type echo-reply counter; }; }\n");
    await().until(() -> other.listTable("ip", "probes").matches("(?s).*\"packets\": *\\d\\d.*"));

    machines.drop("udp dport 51820");
    await().until(() -> suspects.get().equals(Set.of("task6")));
    machines.heal();
    await().until(() -> suspects.get().isEmpty());
  }
}
