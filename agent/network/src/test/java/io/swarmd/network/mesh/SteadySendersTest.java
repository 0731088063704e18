package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.networks;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Task;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Datagram flows without a pause. The kernel's entries for them must be reset when the rules change. */
@Tag("longer")
class SteadySendersTest extends MeshMachines {

  /** This rule enables connection tracking before swarmd writes any rules. */
  private static final String FIREWALL = """
      table inet firewall {
        chain in { type filter hook input priority 0; ct state invalid drop; }
      }
      """;

  private final List<SteadySender> senders = new ArrayList<>();

  private void send(NetworkNamespace from, String address) throws IOException {
    senders.add(new SteadySender(from, address, 8080));
    open.add(senders.getLast());
  }

  private LocalTask respond(Machine machine, String id, PublishMode mode) {
    Task.Builder published = Samples.task(id, true, mode, 8080).task().toBuilder();
    published.getEndpointBuilder().getPortsBuilder(0).setProtocol(Protocol.UDP);
    NetworkNamespace namespace = lan.task(id);
    OutsideLink outside = machine.gateway().attach(namespace, published.build());
    DatagramChannel socket = namespace.datagram(new InetSocketAddress("::", 80));
    open.add(socket);
    Thread.ofPlatform().daemon().start(() -> respond(socket, id));
    LocalTask task = new LocalTask(published.build(), outside, true);
    machine.tasks().add(task);
    return task;
  }

  private static void respond(DatagramChannel socket, String id) {
    ByteBuffer asked = ByteBuffer.allocate(10);
    try {
      while (true) {
        socket.send(StandardCharsets.UTF_8.encode(id), socket.receive(asked.clear()));
      }
    } catch (IOException closed) {
      return;
    }
  }

  private void assertAllReceive(String id) {
    await().untilAsserted(() -> assertThat(senders).allSatisfy(sender -> assertThat(sender.lastResponse()).isEqualTo(id)));
  }

  private void end(Machine machine, String id) {
    machine.tasks().clear();
    lan.end(id);
  }

  private static void update(ClusterNetworks state, Machine... machines) {
    List.of(machines).forEach(machine -> machine.apply(state));
  }

  @Test
  void flowsReachCurrentBackend() throws IOException {
    Machine first = node(1);
    Machine second = node(2);
    ClusterNetworks nothing = ClusterNetworks.NOTHING;
    ClusterNetworks idle = networks(Protocol.UDP, 2, Map.of());
    ClusterNetworks served = networks(Protocol.UDP, 2, Map.of(1, 1));
    List.of(first, second).forEach(machine -> machine.kernel().own().filter(FIREWALL));
    send(client, "192.0.2.1");
    send(client, "192.0.2.2");
    send(client, "2001:db8::1");
    send(first.kernel().own(), "192.0.2.1");
    senders.forEach(SteadySender::awaitMore);

    respond(first, "deployed", PublishMode.INGRESS);
    update(served, first, second);
    assertAllReceive("deployed");

    end(first, "deployed");
    update(nothing, first, second);
    senders.forEach(SteadySender::awaitMore);
    respond(first, "again", PublishMode.INGRESS);
    update(served, first, second);
    assertAllReceive("again");

    end(first, "again");
    update(idle, first, second);
    senders.forEach(SteadySender::awaitMore);
    respond(first, "scaled", PublishMode.INGRESS);
    update(served, first, second);
    assertAllReceive("scaled");
  }

  @Test
  void flowsSurviveRestartAndReachNewTask() throws IOException {
    Machine first = node(1);
    Machine second = node(2);
    ClusterNetworks served = networks(Protocol.UDP, 2, Map.of(1, 1));
    respond(first, "before", PublishMode.INGRESS);
    update(served, first, second);
    send(client, "192.0.2.1");
    send(client, "192.0.2.2");
    send(client, "2001:db8::1");
    assertAllReceive("before");

    first.mesh().close();
    end(first, "before");
    first.kernel().own().filter("delete table ip swarmd_mesh\ndelete table ip6 swarmd_mesh\n" + FIREWALL);
    senders.forEach(SteadySender::awaitMore);
    respond(first, "after", PublishMode.INGRESS);
    Machine restarted = new Machine(1, first.kernel(), new Mesh(first.kernel()), first.gateway(), first.tasks());
    open.add(restarted.mesh());
    update(served, restarted);
    assertAllReceive("after");
  }

  @Test
  void hostModePortRedirectsExistingFlows() throws IOException {
    Machine machine = node(1);
    machine.kernel().own().filter(FIREWALL);
    send(client, "192.0.2.1");
    send(client, "2001:db8::1");
    senders.forEach(SteadySender::awaitMore);

    LocalTask task = respond(machine, "one", PublishMode.HOST);
    machine.mesh().open(task.task(), task.outside());
    assertAllReceive("one");

    machine.mesh().close("one");
    end(machine, "one");
    senders.forEach(SteadySender::awaitMore);
    LocalTask next = respond(machine, "two", PublishMode.HOST);
    machine.mesh().open(next.task(), next.outside());
    assertAllReceive("two");
  }
}
