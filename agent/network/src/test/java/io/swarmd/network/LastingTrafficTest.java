package io.swarmd.network;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what happens to connections and datagram flows when tasks, nodes and daemons disappear. */
@Tag("longer")
class LastingTrafficTest extends OverlayMachines {

  @Test
  void resetsClientWaitingOnLostNode() throws IOException {
    NetworkNamespace client = run(1, 5);
    run(1, 6);
    run(2, 7);
    update(7);
    awaitResponse(client, VIRTUAL, "7");
    SocketChannel other = Greeter.connect(client, "10.0.7.6");
    open.add(other);
    List<SocketChannel> waiting = new ArrayList<>();
    for (String address : List.of(VIRTUAL, "10.0.7.7", "fd00:7::64", "fd00:7::7")) {
      waiting.add(Greeter.connect(client, address));
      open.add(waiting.getLast());
      assertThat(Greeter.query(waiting.getLast())).isEqualTo("7");
    }

    lost.add(2);
    update(6, 7);

    for (SocketChannel channel : waiting) {
      assertThatThrownBy(() -> channel.read(ByteBuffer.allocate(1))).isInstanceOf(IOException.class);
    }
    assertThat(Greeter.query(other)).isEqualTo("6");
    assertThat(Greeter.query(client, VIRTUAL)).isEqualTo("6");
  }

  @Test
  void aTaskThatVanishedWhileNoDaemonRanIsNotWaitedFor() throws IOException {
    NetworkNamespace client = run(1, 5);
    run(2, 6);
    run(2, 7);
    update(7);
    awaitResponse(client, VIRTUAL, "7");
    SocketChannel waiting = Greeter.connect(client, VIRTUAL);
    open.add(waiting);
    SocketChannel other = Greeter.connect(client, "10.0.7.6");
    open.add(other);

    nodes.get(1).close();
    places.remove(7);
    nodes.put(1, machines.start(1, kernels.get(1), recorder));
    nodes.get(1).open(task(5));
    update(6);

    assertThatThrownBy(() -> waiting.read(ByteBuffer.allocate(1))).isInstanceOf(IOException.class);
    assertThat(Greeter.query(other)).isEqualTo("6");
  }

  @Test
  void connectionsOutliveTheDaemon() throws IOException {
    NetworkNamespace client = run(1, 5);
    run(2, 6);
    update(6);
    awaitResponse(client, VIRTUAL, "6");
    try (SocketChannel patient = Greeter.connect(client, VIRTUAL)) {
      assertThat(Greeter.query(patient)).isEqualTo("6");
      for (int node : List.of(1, 2)) {
        nodes.get(node).close();
        assertThat(Greeter.query(patient)).isEqualTo("6");
        assertThat(Greeter.query(client, VIRTUAL)).isEqualTo("6");

        nodes.put(node, machines.start(node, kernels.get(node), recorder));
        places.forEach((host, place) -> {
          if (place == node) {
            nodes.get(node).open(task(host));
          }
        });
        assertThat(Greeter.query(patient)).isEqualTo("6");
        assertThat(Greeter.query(client, VIRTUAL)).isEqualTo("6");
      }
      run(2, 7);
      update(7);
      awaitResponse(client, VIRTUAL, "7");
      assertThat(Greeter.query(patient)).isEqualTo("6");
    }
  }

  /**
   * The timeouts are 400 times shorter than usual, so that 3 s stand for 20 min. A timeout of 15 min would have expired by then.
   */
  @Test
  @Tag("data-plane-7")
  void idleConnectionSurvivesTwentyMinutes() throws IOException {
    NetworkNamespace client = run(1, 5);
    NetworkNamespace server = run(2, 6);
    run(2, 7);
    update(6, 7);
    awaitResponse(client, "10.0.7.6", "6");
    String limit = "netfilter/nf_conntrack_tcp_timeout_established";
    for (NetworkNamespace namespace : List.of(client, server)) {
      namespace.set(limit, Integer.toString(Integer.parseInt(namespace.setting(limit)) / 400));
    }
    try (SocketChannel idle = Greeter.connect(client, VIRTUAL)) {
      String partner = Greeter.query(idle);

      await().pollDelay(Duration.ofSeconds(3)).until(() -> true);

      assertThat(Greeter.query(idle)).isEqualTo(partner);
    }
  }

  @Test
  void aStreamOfDatagramsGoesElsewhereWhenItsBackendLeaves() throws IOException {
    NetworkNamespace client = run(1, 5);
    run(2, 6);
    run(1, 7);
    update(6);
    awaitResponse(client, VIRTUAL, "6");
    try (DatagramChannel stream = client.datagram(new InetSocketAddress("0.0.0.0", 0))) {
      SocketAddress virtual = new InetSocketAddress(VIRTUAL, 80);
      assertThat(response(stream, virtual)).isEqualTo("6");

      update(7);

      await().untilAsserted(() -> assertThat(response(stream, virtual)).isEqualTo("7"));
    }
  }

  /** Without answers, each datagram extends the life of the kernel's entry for the flow. */
  @Test
  @Tag("data-plane-6")
  void oneWayFlowMovesToLiveBackendEvenAfterOutage() throws IOException {
    NetworkNamespace client = run(1, 5);
    try (DatagramChannel atFirst = receiver(run(2, 6)); DatagramChannel atSecond = receiver(run(1, 7));
        DatagramChannel sender = client.datagram(new InetSocketAddress("0.0.0.0", 0))) {
      update(6);
      awaitArrival(sender, atFirst);
      update(7);
      awaitArrival(sender, atSecond);
      update();
      await().until(() -> !arrives(sender, atSecond));
      update(6);
      awaitArrival(sender, atFirst);
    }
  }

  @Test
  void flowStartedBeforeServiceReachesIt() throws IOException {
    NetworkNamespace client = run(1, 5);
    nodes.get(1).update(new Cluster().with(Cluster.network(7)).node(machines.id(1), "10.0.1.1", true).message());
    await().untilAsserted(() -> assertThat(recorder.calls()).contains("ready task5"));
    // This rule enables connection tracking, so the kernel records where the datagrams went. The rules of the name service do the
    // same.
    client.filter("table ip other { chain out { type filter hook output priority 0; ct state invalid drop; }; }");
    try (DatagramChannel receiver = receiver(run(2, 6));
        DatagramChannel sender = client.datagram(new InetSocketAddress("0.0.0.0", 0))) {
      assertThat(arrives(sender, receiver)).isFalse();
      update(6);
      awaitArrival(sender, receiver);
    }
  }

  private static DatagramChannel receiver(NetworkNamespace namespace) throws IOException {
    DatagramChannel receiver = namespace.datagram(new InetSocketAddress("0.0.0.0", 81));
    receiver.configureBlocking(false);
    return receiver;
  }

  private static void awaitArrival(DatagramChannel sender, DatagramChannel receiver) {
    await().pollInterval(Duration.ofMillis(20)).until(() -> arrives(sender, receiver));
  }

  /** Sends a datagram, which succeeds even without a backend, and returns whether one has arrived since the previous call. */
  private static boolean arrives(DatagramChannel sender, DatagramChannel receiver) throws IOException {
    boolean arrived = receiver.receive(ByteBuffer.allocate(10)) != null;
    sender.send(ByteBuffer.wrap(new byte[1]), new InetSocketAddress(VIRTUAL, 81));
    return arrived;
  }

  private static String response(DatagramChannel stream, SocketAddress virtual) throws IOException {
    stream.send(StandardCharsets.UTF_8.encode("who?"), virtual);
    ByteBuffer answer = ByteBuffer.allocate(100);
    stream.receive(answer);
    return StandardCharsets.UTF_8.decode(answer.flip()).toString();
  }
}
