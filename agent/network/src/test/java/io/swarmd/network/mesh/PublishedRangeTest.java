package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.networks;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.network.LocalTask;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.rules.Listing;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ranges of published ports. */
@Tag("longer")
class PublishedRangeTest extends MeshMachines {

  private static final int SILENT_MILLIS = 200;
  private static final PortRange TURN = new PortRange(Protocol.UDP, 49_152, 65_535);
  private static final PortRange FTP = new PortRange(Protocol.TCP, 21_000, 21_499);

  private static PublishedRange published(PortRange ports, int target, String... addresses) {
    return new PublishedRange(ports, target, PublishMode.INGRESS, Stream.of(addresses).map(Samples::address).toList());
  }

  /** Two nodes, with one task on each of those named. */
  private static ClusterNetworks state(PublishedRange range, int... nodes) {
    NetworksMessage.Builder message = NetworksMessage.newBuilder().setComplete(true);
    List.of(1, 2).forEach(number -> message.addChangesBuilder().setNode(Samples.node(number, true)));
    message.addChangesBuilder().setPort(range.toItem());
    for (int node : nodes) {
      message.addChangesBuilder().getShareBuilder().setProtocol(range.ports().protocol()).setPublishedPort(range.ports().first())
          .setLastPort(range.ports().lastPortField()).setNodeId("n" + node).setTasks(1);
    }
    return ClusterNetworks.NOTHING.after(message.build());
  }

  /** Starts a task whose servers respond with its id and their own port. */
  private void start(Machine machine, String id, PublishedRange range, int... listening) {
    Task.Builder task = Task.newBuilder().setId(id);
    range.singles().forEach(port -> task.getEndpointBuilder().addPortsBuilder().setProtocol(port.ports().protocol())
        .setPublishedPort(port.ports().first()).setTargetPort(port.target()));
    NetworkNamespace namespace = lan.task(id);
    machine.tasks().add(new LocalTask(task.build(), machine.gateway().attach(namespace, task.build()), true));
    for (int port : listening) {
      open.add(new Echo(id + ":" + port, namespace, port));
    }
  }

  private String call(PortRange range, String address, int port) {
    return Echo.call(range.protocol(), client, Samples.address(address), port, CONNECT_MILLIS);
  }

  private static long rules(Machine machine) {
    return Listing.rulesIn(machine.kernel().own().listTable("ip", MeshRules.TABLE));
  }

  @Test
  void aRangeHasAsManyRulesAsOnePortAndAnswersAtBothEnds() {
    List<Machine> both = List.of(node(1), node(2));
    both.forEach(machine -> machine.apply(networks(2, Map.of(2, 1))));
    long withOnePort = rules(both.getFirst());
    PublishedRange range = published(TURN, TURN.first());
    start(both.getLast(), "t", range, TURN.first() - 1, TURN.first(), TURN.last());

    both.forEach(machine -> machine.apply(state(range, 2)));

    for (String entry : List.of("192.0.2.1", "192.0.2.2", "2001:db8::1", "2001:db8::2")) {
      assertThat(call(TURN, entry, TURN.first())).startsWith("t:49152 ").endsWith("100");
      assertThat(call(TURN, entry, TURN.last())).startsWith("t:65535 ");
      assertThat(Echo.call(Protocol.UDP, client, Samples.address(entry), TURN.first() - 1, SILENT_MILLIS)).doesNotStartWith("t:");
    }
    assertThat(rules(both.getFirst())).as("and two that lead to them").isEqualTo(withOnePort + 2);
    assertThat(both.getFirst().kernel().own().listeners(true)).isEmpty();
    assertThat(both.getLast().mesh().repair().join()).isEmpty();
  }

  @Test
  void aShiftedRangeIsSpreadOverLocalAndRemoteTasks() {
    List<Machine> both = List.of(node(1), node(2));
    PublishedRange range = published(FTP, 3_001);
    start(both.getFirst(), "near", range, 3_001, 3_500);
    start(both.getLast(), "far", range, 3_001, 3_500);
    both.forEach(machine -> machine.apply(state(range, 1, 2)));

    assertThat(IntStream.range(0, 40).mapToObj(_ -> call(FTP, "192.0.2.1", FTP.last())))
        .containsOnly("near:3500 192.0.2.100", "far:3500 192.0.2.100");
    assertThat(call(FTP, "2001:db8::2", FTP.first())).contains(":3001 ");
    assertThat(both.getFirst().mesh().repair().join()).isEmpty();
  }

  @Test
  void aRangeCanBeLimitedToAnAddress() {
    Machine machine = node(1);
    PublishedRange range = published(FTP, FTP.first(), "127.0.0.1");
    start(machine, "t", range, FTP.last());
    machine.apply(state(range, 1));

    assertThat(call(FTP, "192.0.2.1", FTP.last())).contains("Connection refused");
    assertThat(Echo.call(Protocol.TCP, machine.kernel().own(), Samples.address("127.0.0.1"), FTP.last(), CONNECT_MILLIS))
        .startsWith("t:21499 ");
  }

  @Test
  void aProgramKeepsItsPortInARangeUntilItStops() throws IOException {
    Machine machine = node(1);
    PublishedRange range = published(TURN, TURN.first());
    start(machine, "t", range, 50_000, 50_001);
    try (Echo _ = new Echo("program", machine.kernel().own(), 50_000)) {
      machine.apply(state(range, 1));
      machine.mesh().retryBusy();

      assertThat(call(TURN, "192.0.2.1", 50_000)).startsWith("program ");
      assertThat(call(TURN, "192.0.2.1", 50_001)).startsWith("t:50001 ");
      assertThat(machine.mesh().busy()).containsExactly(new PortRange(Protocol.UDP, 50_000));
    }
    Waits.await().untilAsserted(() -> {
      machine.mesh().retryBusy();
      assertThat(machine.mesh().busy()).isEmpty();
    });
    assertThat(call(TURN, "192.0.2.1", 50_000)).startsWith("t:50000 ");
  }

  @Test
  void aRangeLeavesThePortOfTheTunnelEvenWhileThatIsClosed() {
    Machine machine = node(1);
    PublishedRange range = published(TURN, TURN.first());
    start(machine, "t", range, 51_820);
    Node.Builder self = Node.newBuilder().setId("n1");
    self.getDescriptionBuilder().getTunnelBuilder().setPort(51_820);
    machine.mesh().apply(state(range, 1), self.build(), machine.tasks());
    open.add(new Echo("tunnel", machine.kernel().own(), 51_820));

    assertThat(call(TURN, "192.0.2.1", 51_820)).startsWith("tunnel ");
  }

  @Test
  void aTaskWithAnEarlierRangeServesItsPartOfTheNewOne() {
    Machine machine = node(1);
    PublishedRange earlier = published(new PortRange(Protocol.TCP, 21_100, 21_199), 100);
    start(machine, "old", earlier, 100, 199);
    machine.apply(state(earlier, 1));
    machine.apply(state(published(FTP, FTP.first())));

    assertThat(call(FTP, "192.0.2.1", 21_199)).startsWith("old:199 ");
    assertThat(call(FTP, "192.0.2.1", 21_200)).contains("Connection refused");
  }
}
