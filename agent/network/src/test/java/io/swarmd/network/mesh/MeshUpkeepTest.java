package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.networks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.network.LocalTask;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Published ports of both modes, with other programs on the machine, and across changes and restarts. */
@Tag("longer")
class MeshUpkeepTest extends MeshMachines {

  @Test
  @Tag("data-plane-12")
  void reportsPortUsedByAnotherProgram() throws IOException {
    ListAppender<ILoggingEvent> said = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(ReservedPorts.class);
    said.start();
    logger.addAppender(said);
    open.add(() -> logger.detachAppender(said));
    Machine machine = node(1);
    start(machine, "t1", PublishMode.INGRESS, 8080);
    ServerSocketChannel program = machine.kernel().own().listen(new InetSocketAddress(8080));
    open.add(program);
    Thread.ofVirtual().start(() -> greet(program, "program"));

    machine.apply(networks(1, Map.of(1, 1)));
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("program ");
    assertThat(said.list).extracting(ILoggingEvent::getFormattedMessage).containsExactly(
        "this node does not answer on published port 8080/tcp: another program of this machine uses it");

    program.close();
    machine.mesh().repair().join();
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("t1 ");
  }

  @Test
  void publishesSourcePortAndReservesItLater() throws IOException {
    Machine machine = node(1);
    NetworkNamespace own = machine.kernel().own();
    start(machine, "t1", PublishMode.INGRESS, 8080);
    open.add(client.listen(new InetSocketAddress("0.0.0.0", 7070)));
    try (SocketChannel calling = own.stream(new InetSocketAddress("192.0.2.1", 8080))) {
      calling.setOption(StandardSocketOptions.SO_LINGER, 0);
      calling.connect(new InetSocketAddress("192.0.2.100", 7070));

      machine.apply(networks(1, Map.of(1, 1)));

      assertThat(call(client, "192.0.2.1", 8080)).startsWith("t1 ");
    }
    machine.mesh().repair().join();
    assertThatThrownBy(() -> own.listen(new InetSocketAddress(8080))).hasMessageContaining("Address already in use");
  }

  @Test
  @Tag("data-plane-13")
  void hostModePortIsLocalAndExclusive() throws IOException {
    Machine machine = node(1);
    Machine other = node(2);
    LocalTask task = start(machine, "t1", PublishMode.HOST, 9090);
    machine.mesh().open(task.task(), task.outside());
    List.of(machine, other).forEach(each -> each.apply(networks(2, Map.of())));

    assertThat(call(client, "192.0.2.1", 9090)).isEqualTo("t1 192.0.2.100");
    assertThat(call(client, "192.0.2.2", 9090)).isEqualTo("Connection refused");
    Task second = task.task().toBuilder().setId("t2").build();
    assertThatThrownBy(() -> machine.mesh().open(second, task.outside()))
        .hasMessage("port 9090/tcp is already in use on this node");

    machine.mesh().close("t1");
    assertThat(call(client, "192.0.2.1", 9090)).isEqualTo("Connection refused");
    assertThat(machine.mesh().open(second, task.outside()).getPorts(0).getPublishedPort()).isEqualTo(9090);
  }

  @Test
  void aPortThatWasPickedStaysTheSameForTheNextDaemon() throws IOException {
    Machine machine = node(1);
    LocalTask task = start(machine, "t1", PublishMode.HOST, 0);
    PortStatus given = machine.mesh().open(task.task(), task.outside());
    PortConfig port = given.getPorts(0);
    assertThat(port.getPublishedPort()).isPositive();
    machine.mesh().close();
    assertThat(call(client, "192.0.2.1", port.getPublishedPort())).startsWith("t1 ");

    Mesh next = new Mesh(machine.kernel());
    open.add(next);
    assertThat(next.open(task.task(), task.outside())).isEqualTo(given);
  }

  @Test
  void keepsInheritedRulesUntilStateIsComplete() throws IOException {
    Machine machine = node(1);
    start(machine, "t1", PublishMode.INGRESS, 8080);
    LocalTask own = start(machine, "t2", PublishMode.HOST, 9090);
    machine.mesh().open(own.task(), own.outside());
    machine.apply(networks(1, Map.of(1, 1)));
    machine.mesh().close();

    Mesh next = new Mesh(machine.kernel());
    open.add(next);
    next.open(own.task(), own.outside());
    LocalTask another = start(machine, "t3", PublishMode.HOST, 9091);
    next.open(another.task(), another.outside());
    next.repair().join();
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("t1 ");
    assertThat(call(client, "2001:db8::1", 8080)).startsWith("t1 ");
    assertThat(call(client, "192.0.2.1", 9090)).startsWith("t2 ");
    assertThat(call(client, "192.0.2.1", 9091)).startsWith("t3 ");

    next.close("t2");
    assertThat(call(client, "192.0.2.1", 9090)).isEqualTo("Connection refused");
    LocalTask heir = start(machine, "t4", PublishMode.HOST, 9090);
    next.open(heir.task(), heir.outside());
    assertThat(call(client, "192.0.2.1", 9090)).startsWith("t4 ");
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("t1 ");
  }

  @Test
  void aPortThatChangesLeavesTheRulesOfOthersAsTheyAre() throws IOException {
    Machine machine = node(1);
    start(machine, "t1", PublishMode.INGRESS, 8080);
    ClusterNetworks state = networks(3, Map.of(1, 1, 3, 2));
    machine.apply(state);
    List<String> before = rules(machine);

    start(machine, "t2", PublishMode.INGRESS, 8081);
    machine.apply(state);
    machine.mesh().repair().join();

    assertThat(rules(machine)).containsAll(before).hasSize(before.size() + 4);
    assertThat(call(client, "192.0.2.1", 8081)).startsWith("t2 ");
  }

  /** Returns the rules by their kernel handles, which change when a rule is written again. */
  private static List<String> rules(Machine machine) {
    return Stream.of("ip", "ip6").flatMap(family -> Pattern.compile("\"rule\": *\\{[^}]*?\"handle\": *\\d+")
        .matcher(machine.kernel().own().listTable(family, MeshRules.TABLE)).results().map(MatchResult::group)).toList();
  }

  @Test
  void restoresDeletedRules() throws IOException {
    Machine machine = node(1);
    start(machine, "t1", PublishMode.INGRESS, 8080);
    machine.apply(networks(1, Map.of(1, 1)));
    machine.kernel().own().filter("delete table ip " + MeshRules.TABLE);
    assertThat(call(client, "192.0.2.1", 8080)).doesNotStartWith("t1");

    machine.mesh().repair().join();
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("t1 ");
  }

  @Test
  void repairsGatewayBridgeAndItsAddress() throws IOException {
    Machine machine = node(1);
    start(machine, "t1", PublishMode.INGRESS, 8080);
    NetworkNamespace own = machine.kernel().own();
    Set<KernelObject> whole = bridge(own);
    own.change(List.copyOf(whole), List.of());
    assertThat(bridge(own)).isEmpty();

    assertThat(machine.gateway().repair(List.of())).containsExactly("the bridge swarmd-gw");
    assertThat(bridge(own)).isEqualTo(whole);

    own.change(List.of(new Link(GatewayBridge.LINK, 0, Optional.empty(), Optional.empty())), List.of());
    start(machine, "t2", PublishMode.INGRESS, 8081);
    assertThat(bridge(own)).isEqualTo(whole);
  }

  /** Returns the addresses of the bridge. */
  private static Set<KernelObject> bridge(NetworkNamespace own) {
    return own.read().stream()
        .filter(object -> object instanceof LinkAddress address && address.link().equals(GatewayBridge.LINK))
        .collect(Collectors.toSet());
  }
}
