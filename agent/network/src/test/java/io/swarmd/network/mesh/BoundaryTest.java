package io.swarmd.network.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.network.BridgePolicy;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.Cluster;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.Provider;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.Leg;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Who reaches what, on two nodes without any other firewall. The server is a task on node 1. The subnet of its overlay network
 * contains the private addresses of all machines.
 */
@Tag("longer")
class BoundaryTest extends MeshMachines {

  private static final List<Protocol> PROTOCOLS = List.of(Protocol.TCP, Protocol.UDP);
  private static final int DROPPED_MILLIS = 1000;
  private static final int INGRESS = 8080;
  private static final int HOST = 8081;
  private static final int LOOPBACK = 8082;
  private static final int PRIVATE = 8083;
  /** By their names in the manual. */
  private static final Map<String, Integer> PORTS = Map.of("ingress mode", INGRESS, "host mode", HOST,
      "limited to 127.0.0.1", LOOPBACK, "limited to private addresses", PRIVATE, "unpublished", Echo.PORT);

  private final Map<Integer, FakeEngine> engines = new HashMap<>();
  private List<Machine> nodes;

  /** @param kind its column in the manual */
  private record Caller(String kind, int machine, boolean isProcess, NetworkNamespace namespace) {}

  /** @param machine the node that has the address */
  private record Address(String kind, int machine, IpAddress ip) {}

  private record Attempt(Caller caller, Address address, String port, Protocol protocol) {

    /** Returns a description, if the result is not the expected one. */
    Optional<String> mismatch(boolean reaches) {
      String result = Echo.call(protocol, caller.namespace, address.ip, PORTS.get(port),
          reaches ? CONNECT_MILLIS : DROPPED_MILLIS);
      return result.startsWith("server ") == reaches ? Optional.empty() : Optional.of("%s%s on %d to %s, %s, %s: %s"
          .formatted(caller.kind, caller.isProcess ? " (process)" : "", caller.machine, address.ip, port, protocol, result));
    }
  }

  @BeforeEach
  void startNodes() {
    nodes = List.of(node(1), node(2));
    nodes.forEach(node -> engines.put(node.number(), new FakeEngine(node.kernel().own())));
  }

  private static Task.Builder inNetwork(String id) {
    return Task.newBuilder().setId(id).addNetworks(NetworkAttachment.newBuilder().setNetwork(Cluster.network(1)));
  }

  private NetworkNamespace runProcess(Machine node, Task task) {
    NetworkNamespace namespace = lan.task(task.getId());
    node.tasks().add(new LocalTask(task, node.gateway().attach(namespace, task), true));
    return namespace;
  }

  private NetworkNamespace runContainer(Machine node, Task task, BridgePolicy policy) {
    NetworkNamespace namespace = lan.task(task.getId());
    OutsideLink link = engines.get(node.number()).connectTask(namespace, policy);
    node.tasks().add(new LocalTask(task, node.gateway().complete(namespace, task, link), true));
    return namespace;
  }

  private LocalTask startServer(boolean isProcess) {
    Task.Builder task = inNetwork("server");
    PROTOCOLS.forEach(protocol -> Stream.of(INGRESS, HOST, LOOPBACK, PRIVATE).forEach(port ->
        task.getEndpointBuilder().addPortsBuilder().setProtocol(protocol).setPublishedPort(port).setTargetPort(Echo.PORT)
            .setPublishMode(port == HOST ? PublishMode.HOST : PublishMode.INGRESS)));
    Machine node = nodes.getFirst();
    NetworkNamespace server =
        isProcess ? runProcess(node, task.build()) : runContainer(node, task.build(), BridgePolicy.ISOLATED);
    server.addVeth("eth0", lan.task("overlay"), "port", 1400);
    server.change(List.of(), new Leg(Cluster.addresses(1, 2)).at("eth0", 1400));
    open.add(new Echo("server", server));
    node.mesh().open(task.build(), node.tasks().getLast().outside());
    return node.tasks().getLast();
  }

  private void publish() {
    NetworksMessage.Builder message = NetworksMessage.newBuilder();
    Map.of(INGRESS, List.<String>of(), LOOPBACK, List.of("127.0.0.1"), PRIVATE, List.of("10.0.1.1", "10.0.1.2"))
        .forEach((port, addresses) -> PROTOCOLS.forEach(protocol -> {
          message.addChangesBuilder().getPortBuilder().setProtocol(protocol).setPublishedPort(port).setTargetPort(Echo.PORT)
              .addAllHostAddresses(addresses);
          message.addChangesBuilder().getShareBuilder().setProtocol(protocol).setPublishedPort(port).setNodeId("n1").setTasks(1);
        }));
    nodes.forEach(node -> node.apply(Samples.networks(2, Map.of()).after(message.build())));
  }

  private List<Caller> callers() {
    List<Caller> callers = new ArrayList<>();
    for (Machine node : nodes) {
      int number = node.number();
      NetworkNamespace plain = lan.task("plain" + number);
      engines.get(number).connectPlain(plain);
      NetworkNamespace neighbor = lan.machine(50 + number);
      neighbor.change(List.of(), List.of(Lan.defaultRoute("192.0.2." + number), Lan.defaultRoute("2001:db8::" + number)));
      callers.addAll(List.of(
          new Caller("Task", number, true, runProcess(node, inNetwork("p" + number).build())),
          new Caller("Task", number, false, runContainer(node, inNetwork("c" + number).build(), BridgePolicy.ISOLATED)),
          new Caller("Plain container", number, false, plain),
          new Caller("Program on a node", number, false, node.kernel().own()),
          new Caller("Other machine", 50 + number, false, neighbor)));
    }
    return callers;
  }

  private static List<Address> addresses(LocalTask server) {
    List<Address> addresses = new ArrayList<>(List.of(new Address("127.0.0.1", 0, IpAddress.LOOPBACK)));
    for (int node = 1; node <= 2; node++) {
      addresses.add(new Address("public", node, Provider.publicIpv4(node)));
      addresses.add(new Address("public", node, Provider.publicIpv6(node)));
      addresses.add(new Address("private", node, Provider.privateAddress(node)));
    }
    server.outside().addresses().forEach(address -> addresses.add(new Address("bridge", 1, address)));
    return addresses;
  }

  /** Returns the cells of the manual's table, header first. */
  private static List<List<String>> manual() throws IOException {
    return Files.readAllLines(Checkout.file("docs/reference/ports-and-files.md")).stream()
        .dropWhile(line -> !line.startsWith("| Port of a task |")).takeWhile(line -> line.startsWith("|"))
        .map(line -> Stream.of(line.substring(1).replace("`", "").split("\\|")).map(String::strip).toList()).toList();
  }

  private static boolean isAllowed(List<List<String>> table, Attempt attempt, boolean toProcess) {
    Caller caller = attempt.caller;
    String cell = table.stream().filter(row -> row.getFirst().equals(attempt.port) && row.get(1).contains(attempt.address.kind)
        && (attempt.address.machine != 2 || row.get(1).contains("any node")))
        .map(row -> row.get(table.getFirst().indexOf(caller.kind))).findFirst().orElse("no");
    return switch (cell) {
      case "yes" -> true;
      case "no" -> false;
      case "on its node" -> caller.machine == 1;
      case "between processes on one node" -> caller.machine == 1 && caller.isProcess && toProcess;
      default -> throw new AssertionError("unknown cell: " + cell);
    };
  }

  @ParameterizedTest(name = "to a process: {0}")
  @ValueSource(booleans = {true, false})
  void callersReachWhatTheManualListsAndNothingElse(boolean toProcess) throws IOException {
    List<Address> addresses = addresses(startServer(toProcess));
    List<Caller> callers = callers();
    publish();
    List<List<String>> table = manual();
    Map<Boolean, List<Attempt>> attempts = callers.stream().flatMap(caller -> addresses.stream().flatMap(address ->
            PORTS.keySet().stream().flatMap(port -> PROTOCOLS.stream().map(kind -> new Attempt(caller, address, port, kind)))))
        .collect(Collectors.partitioningBy(attempt -> isAllowed(table, attempt, toProcess)));

    // These come first, so that no later attempt fails only because a link is not up yet.
    attempts.get(true).stream().sorted(Comparator.comparing(Attempt::protocol))
        .forEach(attempt -> assertThat(attempt.mismatch(true)).isEmpty());
    assertThat(attempts.get(false).stream().gather(Gatherers.mapConcurrent(400, attempt -> attempt.mismatch(false)))
        .flatMap(Optional::stream)).isEmpty();
    nodes.forEach(node -> assertThat(node.mesh().repair().join()).doesNotContain("the rules of published ports"));
  }

  private static String request(NetworkNamespace from, IpAddress address, int port) {
    return Echo.call(Protocol.TCP, from, address, port, CONNECT_MILLIS);
  }

  @Test
  void onlyClientsInsideTheTasksSubnetsLoseTheirAddress() {
    startServer(false);
    publish();

    assertThat(request(client, Provider.publicIpv4(2), INGRESS)).isEqualTo("server 192.0.2.100");
    assertThat(request(client, Provider.privateAddress(2), INGRESS)).isEqualTo("server 172.18.0.1");
  }

  @Test
  void containersCallOutWithTheNodesAddressAlsoBeforeTheyAreKnown() {
    open.add(new Echo("world", client));
    Machine node = nodes.getFirst();
    runContainer(node, Task.newBuilder().setId("former").build(), BridgePolicy.ISOLATED);
    publish();
    node.tasks().clear();
    publish();
    NetworkNamespace container = runContainer(node, inNetwork("next").build(), BridgePolicy.ISOLATED);

    assertThat(request(container, Provider.publicIpv4(100), Echo.PORT)).isEqualTo("world 192.0.2.1");
    assertThat(request(container, Provider.publicIpv6(100), Echo.PORT)).isEqualTo("world 2001:db8::1");
  }

  @Test
  void aRoutedBridgeStaysRouted() {
    NetworkNamespace container = runContainer(nodes.getFirst(), inNetwork("routed").build(), BridgePolicy.CUSTOM);
    open.addAll(List.of(new Echo("world", client), new Echo("routed", container)));
    client.change(List.of(), List.of(Lan.defaultRoute("192.0.2.1")));
    publish();

    assertThat(request(container, Provider.publicIpv4(100), Echo.PORT)).isEqualTo("world 172.18.0.2");
    assertThat(request(client, Samples.address("172.18.0.2"), Echo.PORT)).isEqualTo("routed 192.0.2.100");
  }

  @Test
  void containersOfAnOrdinaryBridgeReachEachOther() {
    open.add(new Echo("one", runContainer(nodes.getFirst(), inNetwork("one").build(), BridgePolicy.NAT)));
    NetworkNamespace other = runContainer(nodes.getFirst(), inNetwork("other").build(), BridgePolicy.NAT);
    publish();

    assertThat(request(other, Samples.address("172.18.0.2"), Echo.PORT)).isEqualTo("one 172.18.0.3");
  }
}
