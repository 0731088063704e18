package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.address;
import static io.swarmd.network.mesh.Samples.networks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.LocalTask;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ports that are published on every node. */
@Tag("longer")
class MeshTest extends MeshMachines {

  @Test
  void everyNodeAnswersAndTheTaskSeesTheClient() throws IOException {
    Machine first = node(1);
    Machine second = node(2);
    start(second, "t1", PublishMode.INGRESS, 8080);
    ClusterNetworks state = networks(2, Map.of(2, 1));
    first.apply(state);
    second.apply(state);

    assertThat(call(client, "192.0.2.1", 8080)).isEqualTo("t1 192.0.2.100");
    assertThat(call(client, "192.0.2.2", 8080)).isEqualTo("t1 192.0.2.100");
    assertThat(call(client, "2001:db8::1", 8080)).isEqualTo("t1 " + hostAddress("2001:db8::100"));
    assertThat(call(client, "2001:db8::2", 8080)).isEqualTo("t1 " + hostAddress("2001:db8::100"));
  }

  @Test
  void tasksOfAllNodesShareTheCallers() throws IOException {
    Machine first = node(1);
    Machine second = node(2);
    start(first, "t1", PublishMode.INGRESS, 8080);
    start(second, "t2", PublishMode.INGRESS, 8080);
    ClusterNetworks state = networks(2, Map.of(1, 1, 2, 1));
    first.apply(state);
    second.apply(state);

    Map<String, Integer> answers = new HashMap<>();
    for (int call = 0; call < 100; call++) {
      answers.merge(call(client, "192.0.2.1", 8080), 1, Integer::sum);
    }
    assertThat(answers).containsOnlyKeys("t1 192.0.2.100", "t2 192.0.2.100");
    assertThat(answers.values()).allMatch(count -> count >= 25);
  }

  @Test
  void clientsThatOnlyWaitAreResetWhenTheNodeOfTheirTaskIsLost() throws Exception {
    Machine entry = node(1);
    Machine target = node(2);
    startSilent(target, "t2", PublishMode.INGRESS, 8080);
    ClusterNetworks state = networks(2, Map.of(2, 1));
    List.of(entry, target).forEach(machine -> machine.apply(state));
    List<SocketChannel> waiting = new ArrayList<>();
    for (String address : List.of("192.0.2.1", "2001:db8::1")) {
      waiting.add(client.stream(new InetSocketAddress(address.contains(":") ? "::" : "0.0.0.0", 0)));
      open.add(waiting.getLast());
      waiting.getLast().connect(new InetSocketAddress(address, 8080));
    }

    entry.apply(state.after(NetworksMessage.newBuilder()
        .addChanges(NetworkChange.newBuilder().setNode(Samples.node(2, false))).build()));

    for (SocketChannel channel : waiting) {
      assertThatThrownBy(() -> channel.read(ByteBuffer.allocate(1))).hasMessageContaining("reset");
    }
  }

  /** Answers must have the address of the node that the client connected to, not that of the task's node. */
  @Test
  void repliesComeFromEntryNode() throws Exception {
    Machine entry = node(1);
    Machine target = node(2);
    startSilent(target, "t2", PublishMode.INGRESS, 8080);
    ClusterNetworks state = networks(2, Map.of(2, 1));
    List.of(entry, target).forEach(machine -> machine.apply(state));
    client.filter("""
        table ip heard {
          set strangers { type ipv4_addr; flags dynamic; }
          chain in { type filter hook prerouting priority -400; ip saddr != 192.0.2.1 add @strangers { ip saddr }; }
        }
        """);
    SocketChannel waiting = client.stream(new InetSocketAddress("0.0.0.0", 0));
    open.add(waiting);
    waiting.connect(new InetSocketAddress("192.0.2.1", 8080));

    target.tasks().clear();
    target.apply(networks(2, Map.of()));

    assertThat(client.listTable("ip", "heard")).doesNotContain("198.18.");
    assertThat(call(client, "192.0.2.1", 8080)).isEqualTo("Connection refused");
    assertThat(client.listTable("ip", "heard")).contains("strangers").doesNotContain("198.18.");
  }

  @Test
  void forwardsAgainWhenLocalTaskIsStopping() throws IOException {
    Machine late = node(1);
    Machine between = node(2);
    Machine third = node(3);
    start(third, "t3", PublishMode.INGRESS, 8080);
    late.apply(networks(3, Map.of(2, 1)));
    between.apply(networks(3, Map.of(3, 1)));
    third.apply(networks(3, Map.of(3, 1)));

    assertThat(call(client, "192.0.2.1", 8080)).isEqualTo("t3 192.0.2.100");
    assertThat(call(client, "2001:db8::1", 8080)).isEqualTo("t3 " + hostAddress("2001:db8::100"));
  }

  @Test
  void servesLocalClients() throws IOException {
    Machine first = node(1);
    Machine second = node(2);
    LocalTask here = start(first, "t1", PublishMode.INGRESS, 8080);
    ClusterNetworks state = networks(2, Map.of(1, 1));
    first.apply(state);
    second.apply(state);

    for (Machine machine : List.of(first, second)) {
      NetworkNamespace own = machine.kernel().own();
      assertThat(call(own, "127.0.0.1", 8080)).startsWith("t1 ");
      assertThat(call(own, "::1", 8080)).startsWith("t1 ");
      assertThat(call(own, "192.0.2." + machine.number(), 8080)).startsWith("t1 ");
      assertThat(call(own, "2001:db8::" + machine.number(), 8080)).startsWith("t1 ");
    }
    assertThat(call(lan.task("t1"), "192.0.2.1", 8080)).startsWith("t1 ");
    assertThat(call(lan.task("t1"), "192.0.2.2", 8080)).startsWith("t1 ");
    assertThat(here.outside().addresses()).hasSize(2);
  }

  @Test
  void rejectsLoopbackClientsWithoutBackend() throws IOException {
    Machine machine = node(1);
    NetworkNamespace own = machine.kernel().own();
    machine.apply(networks(1, Map.of()));
    assertThat(call(own, "127.0.0.1", 8080)).isEqualTo("Connection refused");
    assertThat(call(own, "::1", 8080)).isEqualTo("Connection refused");

    machine.apply(networks(Protocol.UDP, 1, Map.of()));
    try (DatagramChannel datagrams = own.datagram(new InetSocketAddress("::", 0))) {
      datagrams.connect(new InetSocketAddress("::1", 8080));
      datagrams.write(ByteBuffer.allocate(1));
      assertThatThrownBy(() -> datagrams.read(ByteBuffer.allocate(1))).isInstanceOf(PortUnreachableException.class);
    }
  }

  @Tag("data-plane-11")
  @ParameterizedTest(name = "here {0}, elsewhere {1}")
  @CsvSource({"true, false", "false, true", "true, true", "false, false"})
  void anEntrySendsCallersToTasksWhereverTheyAreAndRefusesAtOnceWithoutAny(boolean here, boolean elsewhere)
      throws IOException {
    Machine entry = node(1);
    Machine other = node(2);
    Map<Integer, Integer> tasks = new HashMap<>();
    Set<String> answering = new HashSet<>();
    if (here) {
      start(entry, "t1", PublishMode.INGRESS, 8080);
      tasks.put(1, 1);
      answering.add("t1 192.0.2.100");
    }
    if (elsewhere) {
      start(other, "t2", PublishMode.INGRESS, 8080);
      tasks.put(2, 1);
      answering.add("t2 192.0.2.100");
    }
    List.of(entry, other).forEach(machine -> machine.apply(networks(2, tasks)));

    Set<String> answers = new HashSet<>();
    for (int call = 0; call < 40; call++) {
      answers.add(call(client, "192.0.2.1", 8080));
    }
    assertThat(answers).isEqualTo(answering.isEmpty() ? Set.of("Connection refused") : answering);
    if (answering.isEmpty()) {
      assertThat(call(client, "2001:db8::1", 8080)).isEqualTo("Connection refused");
    }
  }

  /** Opens two connections from the same source port before reading the first answer. */
  @Test
  @Tag("data-plane-10")
  void oneClientPortServesForTwoEntriesAtOnce() throws Exception {
    List<Machine> all = List.of(node(1), node(2), node(3));
    start(all.getLast(), "t3", PublishMode.INGRESS, 8080);
    all.forEach(machine -> machine.apply(networks(3, Map.of(3, 1))));

    List<SocketChannel> calls = new ArrayList<>();
    for (String entry : List.of("192.0.2.1", "192.0.2.2")) {
      SocketChannel call = Namespaces.sharingItsPort(client, new InetSocketAddress("192.0.2.100", 5000));
      open.add(call);
      call.socket().connect(new InetSocketAddress(entry, 8080), CONNECT_MILLIS);
      calls.add(call);
    }
    for (SocketChannel call : calls) {
      assertThat(readResponse(call)).isEqualTo("t3 192.0.2.100");
    }
  }

  @Test
  void masqueradesOutboundProcessTraffic() throws IOException {
    Machine machine = node(1);
    start(machine, "t1", PublishMode.INGRESS, 8080);
    machine.apply(networks(1, Map.of(1, 1)));
    ServerSocketChannel world = client.listen(new InetSocketAddress("::", 7070));
    open.add(world);
    Thread.ofVirtual().start(() -> greet(world, "world"));

    assertThat(call(lan.task("t1"), "192.0.2.100", 7070)).isEqualTo("world 192.0.2.1");
    assertThat(call(lan.task("t1"), "2001:db8::100", 7070)).isEqualTo("world " + hostAddress("2001:db8::1"));
  }

  @Test
  void tasksOfOneNodeGetDifferentAddresses() throws IOException {
    Machine machine = node(1);
    List<IpAddress> one = start(machine, "t1", PublishMode.INGRESS, 8080).outside().addresses();
    List<IpAddress> other = start(machine, "t2", PublishMode.INGRESS, 8080).outside().addresses();

    assertThat(one).doesNotContainAnyElementsOf(other);
    assertThat(machine.gateway().attach(lan.task("t1"), Samples.task("t1", true, PublishMode.INGRESS, 8080).task())
        .addresses()).isEqualTo(one);
    assertThat(address("172.31.0.2")).isIn(one);
  }
}
