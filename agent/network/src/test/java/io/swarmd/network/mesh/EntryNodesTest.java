package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.networks;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Task;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.IngressShare;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.network.LocalTask;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A task that is reached through three nodes without tasks. */
@Tag("longer")
class EntryNodesTest extends MeshMachines {

  private static final int PORT = 8080;
  private static final int RESPONSE_TIMEOUT_MILLIS = WAIT_TIMEOUT_SECONDS * 1000;

  /** Publishes the port for UDP too. */
  private static ClusterNetworks withDatagrams(ClusterNetworks state) {
    NetworksMessage.Builder message = NetworksMessage.newBuilder();
    message.addChangesBuilder()
        .setPort(IngressPort.newBuilder().setProtocol(Protocol.UDP).setPublishedPort(PORT).setTargetPort(80));
    message.addChangesBuilder().setShare(
        IngressShare.newBuilder().setProtocol(Protocol.UDP).setPublishedPort(PORT).setNodeId("n4").setTasks(1));
    return state.after(message.build());
  }

  private void startBoth(Machine machine) throws IOException {
    LocalTask streams = start(machine, "t4", PublishMode.INGRESS, PORT);
    Task.Builder both = streams.task().toBuilder();
    both.getEndpointBuilder().addPorts(PortConfig.newBuilder().setProtocol(Protocol.UDP).setTargetPort(80)
        .setPublishedPort(PORT).setPublishMode(PublishMode.INGRESS));
    machine.tasks().set(0, new LocalTask(both.build(), streams.outside(), true));
    DatagramChannel datagrams = lan.task("t4").datagram(new InetSocketAddress("::", 80));
    open.add(datagrams);
    Thread.ofPlatform().daemon().start(() -> {
      try {
        while (true) {
          InetSocketAddress caller = (InetSocketAddress) datagrams.receive(ByteBuffer.allocate(100));
          datagrams.send(StandardCharsets.UTF_8.encode(caller.getAddress().getHostAddress()), caller);
        }
      } catch (IOException closed) {
        return;
      }
    });
  }

  /** Sends a datagram and returns the client address that the task sees. */
  private String send(String address) throws IOException {
    InetSocketAddress any = new InetSocketAddress(address.contains(":") ? "::" : "0.0.0.0", 0);
    try (DatagramChannel channel = client.datagram(any); DatagramSocket socket = channel.socket()) {
      socket.setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
      socket.send(new DatagramPacket(new byte[1], 1, InetAddress.getByName(address), PORT));
      DatagramPacket answer = new DatagramPacket(new byte[100], 100);
      socket.receive(answer);
      return new String(answer.getData(), 0, answer.getLength(), StandardCharsets.UTF_8);
    }
  }

  @Test
  @Tag("data-plane-9")
  void preservesClientAddressThroughAnyEntryNode() throws IOException {
    Machine target = node(4);
    startBoth(target);
    List<Machine> entries = IntStream.rangeClosed(1, 3).mapToObj(this::node).toList();
    ClusterNetworks state = withDatagrams(networks(4, Map.of(4, 1)));
    target.apply(state);
    entries.forEach(entry -> entry.apply(state));

    for (Machine entry : entries) {
      for (String lan : List.of("192.0.2.", "2001:db8::")) {
        String seen = hostAddress(lan + 100);
        assertThat(call(client, lan + entry.number(), PORT)).isEqualTo("t4 " + seen);
        assertThat(send(lan + entry.number())).isEqualTo(seen);
      }
    }
  }
}
