package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.v1.TaskWork;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.time.WireTime;
import io.swarmd.network.kernel.ClientConnection;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the kernel keeps the target of translated traffic until the entry is deleted. */
@Tag("longer")
class ConnectionsTest {

  private static final int PORT = 7000;

  @RegisterExtension
  private final Namespaces namespaces = Namespaces.withNftables();

  private NetworkNamespace place(String name, int prefixLength, String... addresses) {
    NetworkNamespace place = namespaces.create(name);
    if (name.equals("client")) {
      place.addVeth("eth0", namespaces.create("server"), "eth0", 1500);
    }
    place.change(List.of(), List.of(new Link("eth0", 1500, Optional.empty(), Optional.empty())));
    for (String address : addresses) {
      place.change(List.of(), List.of(new LinkAddress("eth0", ip(address), prefixLength)));
    }
    return place;
  }

  private static IpAddress ip(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private static void sendOn(NetworkNamespace client, String family, String from, String to) {
    client.filter("""
        table %1$s t
        delete table %1$s t
        table %1$s t { chain c { type nat hook output priority -100; %1$s daddr %2$s dnat to %3$s; }; }
        """.formatted(family, from, to));
  }

  @ParameterizedTest
  @CsvSource({"ip, 24, 10.0.1.1, 10.0.1.9, 10.0.1.2, 10.0.1.3", "ip6, 64, fd00:1::1, fd00:1::9, fd00:1::2, fd00:1::3"})
  void connectionsGoOnToWhereTheyWentUntilTheyAreForgotten(
      String family, int prefixLength, String source, String service, String first, String second) throws IOException {
    InetSocketAddress target = new InetSocketAddress(service, PORT);
    try (NetworkNamespace client = place("client", prefixLength, source);
        NetworkNamespace server = place("server", prefixLength, first, second);
        DatagramChannel atFirst = server.datagram(new InetSocketAddress(first, PORT));
        DatagramChannel atSecond = server.datagram(new InetSocketAddress(second, PORT));
        DatagramChannel datagrams = client.datagram(new InetSocketAddress(source, 0));
        ServerSocketChannel listening = server.listen(new InetSocketAddress(first, PORT));
        SocketChannel stream = client.stream(new InetSocketAddress(source, 0))) {
      sendOn(client, family, service, first);
      arrives(datagrams, target, atFirst);
      stream.connect(target);
      SocketChannel accepted = listening.accept();

      sendOn(client, family, service, second);
      arrives(datagrams, target, atFirst);
      client.forgetDatagrams(List.of(ip(second)));
      arrives(datagrams, target, atFirst);
      client.forgetDatagrams(List.of(ip(first)));
      arrives(datagrams, target, atSecond);

      stream.write(ByteBuffer.wrap(new byte[] {1}));
      assertThat(accepted.read(ByteBuffer.allocate(1))).as("a stream is no datagram").isEqualTo(1);
      client.endConnections(List.of(ip(first)));
      assertThatThrownBy(() -> stream.read(ByteBuffer.allocate(1))).isInstanceOf(IOException.class);
      accepted.close();
    }
  }

  private static void arrives(DatagramChannel from, InetSocketAddress target, DatagramChannel at) throws IOException {
    at.configureBlocking(false);
    ByteBuffer received = ByteBuffer.allocate(1);
    while (at.receive(received.clear()) != null) {
      assertThat(received.position()).isOne();
    }
    Waits.await().until(() -> {
      from.send(ByteBuffer.wrap(new byte[] {1}), target);
      return at.receive(received.clear()) != null;
    });
  }

  @ParameterizedTest
  @CsvSource({"ip, 24, 10.0.1.1, 10.0.1.2, 10.0.1.9", "ip6, 64, fd00:1::1, fd00:1::2, fd00:1::9"})
  void inboundConnectionsIncludeClosedOnesButNotLocalOnes(
      String family, int prefixLength, String source, String address, String service) throws IOException {
    Set<IpAddress> own = Set.of(ip(address));
    try (NetworkNamespace client = place("client", prefixLength, source);
        NetworkNamespace server = place("server", prefixLength, address);
        ServerSocketChannel listening = server.listen(new InetSocketAddress(address, PORT))) {
      // As in a task, the rule of a virtual IP enables connection tracking.
      sendOn(server, family, service, source);
      connectAndClose(server, address, listening);
      assertThat(server.inboundConnections(own)).isEmpty();

      connectAndClose(client, source, listening);
      Set<Integer> first = server.inboundConnections(own);
      assertThat(first).hasSize(1);

      connectAndClose(client, source, listening);
      assertThat(server.inboundConnections(own)).hasSize(2).containsAll(first);
    }
  }

  private static void connectAndClose(NetworkNamespace from, String source, ServerSocketChannel listening) throws IOException {
    try (SocketChannel stream = from.stream(new InetSocketAddress(source, 0))) {
      stream.connect(listening.getLocalAddress());
      listening.accept().close();
    }
  }

  @Test
  void onlyAcceptedConnectionsWithRecentDataAreActiveClients() throws IOException {
    Duration recently = Duration.ofMillis(300);
    try (NetworkNamespace client = place("client", 24, "10.0.1.1"); NetworkNamespace server = place("server", 24, "10.0.1.2");
        ServerSocketChannel listening = server.listen(new InetSocketAddress("10.0.1.2", PORT));
        SocketChannel stream = client.stream(new InetSocketAddress("10.0.1.1", 0))) {
      assertThat(server.hasActiveClients(Duration.ofHours(1))).isFalse();
      stream.connect(listening.getLocalAddress());
      Waits.await().until(() -> server.hasActiveClients(Duration.ofHours(1)));
      assertThat(client.hasActiveClients(Duration.ofHours(1))).isFalse();

      Waits.await().until(() -> !server.hasActiveClients(recently));
      Waits.await().until(() -> stream.write(ByteBuffer.allocate(1)) == 1 && server.hasActiveClients(recently));
    }
  }

  @Test
  void aRequestIsInFlightUntilItsResponse() throws IOException {
    try (NetworkNamespace client = place("client", 24, "10.0.1.1"); NetworkNamespace server = place("server", 24, "10.0.1.2");
        ServerSocketChannel listening = server.listen(new InetSocketAddress("10.0.1.2", PORT));
        SocketChannel stream = client.stream(new InetSocketAddress("10.0.1.1", 0))) {
      stream.connect(listening.getLocalAddress());
      try (SocketChannel accepted = listening.accept()) {
        assertThat(server.clients()).hasSize(1).noneMatch(ClientConnection::hasRequestInFlight);
        stream.write(ByteBuffer.allocate(1));
        Waits.await().until(() -> server.clients().getFirst().hasRequestInFlight());
        accepted.write(ByteBuffer.allocate(1));
        Waits.await().until(() -> !server.clients().getFirst().hasRequestInFlight());

        assertThat(server.servers()).isEmpty();
        assertThat(client.servers()).extracting(TaskWork.Connection::getServer).containsExactly("10.0.1.2");
        Waits.await().until(() -> WireTime.duration(client.servers().getFirst().getIdle()).toMillis() > 100);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.1.2", "::"})
  void endsOnlyTheConnectionsFromALostClient(String listenAddress) throws IOException {
    InetSocketAddress target = new InetSocketAddress("10.0.1.2", PORT);
    try (NetworkNamespace client = place("client", 24, "10.0.1.1", "10.0.1.3");
        NetworkNamespace server = place("server", 24, "10.0.1.2");
        ServerSocketChannel listening = server.listen(new InetSocketAddress(listenAddress, PORT));
        SocketChannel lost = client.stream(new InetSocketAddress("10.0.1.1", 0));
        SocketChannel other = client.stream(new InetSocketAddress("10.0.1.3", 0))) {
      sendOn(server, "ip", "10.0.1.9", "10.0.1.1"); // turns connection tracking on, as the rules of every task do
      lost.connect(target);
      try (SocketChannel session = listening.accept()) {
        other.connect(target);
        Waits.await().until(() -> server.trackedSources().size() == 2);

        server.endConnectionsFrom(List.of(ip("10.0.1.1")));

        session.configureBlocking(false);
        assertThatThrownBy(() -> session.read(ByteBuffer.allocate(1))).isInstanceOf(IOException.class);
        assertThat(server.isConnected(Set.of(ip("10.0.1.3")))).isTrue();
      }
    }
  }
}
