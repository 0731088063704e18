package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.ServiceSpec;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Networks with tasks on {@code swarmd} nodes and on Docker Engines. No manager shares its machine with an Engine. */
@Timeout(400)
@Tag("on-change")
class MixedNetworksTest {

  private static final List<String> SWARMD_NODES = List.of("m1", "m2");
  private static final List<String> ENGINES = List.of("e1", "e2");
  /** Not the default port for overlay traffic, which {@link GossipRelayFailoverTest} uses. */
  private static final int PORT = 4790;
  private static final String DEFAULT_PORT = ":12B5 ";
  /** Has room for three tasks, the gateway and the addresses of two Engines. */
  private static final String SMALL = "10.12.0.0/29";

  private static MachineSwarm machines;
  private static MixedTasks mixed;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(1).stockWorkers("e1", "e2")
        .initOptions("--data-path-port", Integer.toString(PORT)).start();
    mixed = new MixedTasks(machines);
  }

  @AfterAll
  static void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @AfterEach
  void removeServices() {
    machines.swarm().removeAll();
  }

  @Test
  @Tag("gossip-3")
  @Tag("gossip-10")
  @Tag("gossip-11")
  @Tag("gossip-12")
  void everyTaskReachesEveryOtherByAddressAndName() {
    machines.swarm().create(MixedTasks.serving("web", mixed.network("back", "10.9.0.0/24")).build());
    mixed.awaitEverywhere("web");
    for (String from : machines.names()) {
      for (String to : machines.names()) {
        String address = MixedTasks.address(mixed.task("web", to));
        await(from + " reaches " + to).atMost(Swarm.PATIENCE).untilAsserted(() -> {
          assertThat(mixed.query("web", from, address)).isEqualTo(to);
          for (String name : List.of("tasks.web", "web", "web-alias")) {
            assertThat(mixed.in("web", from, "getent ahostsv4 " + name).text()).contains(address);
          }
        });
      }
    }
  }

  @Test
  @Tag("gossip-1")
  void anEngineThatJoinsFindsAMemberAtTheManagersAddress() throws IOException {
    String manager = machines.lan().address(machines.machine("m1"));

    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(Files.readString(machines.engine("e2").log()))
        .containsPattern("Node swarmd-[0-9a-f]+/" + manager + ", joined gossip"));
    assertThat(Files.readString(machines.engine("e2").log())).doesNotContain("Error in joining gossip cluster");
  }

  /** With IPVS, callers of virtual IPs have the address that their Engine has in the network. */
  @Test
  @Tag("gossip-13")
  void tasksAnswerTheAddressOfAnEngineInTheirNetwork() {
    String network = mixed.network("balanced", "10.11.0.0/24");
    machines.swarm().create(MixedTasks.serving("web", network).build());
    mixed.awaitEverywhere("web");
    for (String engine : ENGINES) {
      String balancer = machines.engine(engine).namespaces().resolve("lb_" + network.substring(0, 9)).toString();
      for (String to : SWARMD_NODES) {
        await(engine + " reaches " + to).atMost(Swarm.PATIENCE).untilAsserted(() ->
            assertThat(machines.machine(engine).run("nsenter", "--net=" + balancer, "bash", "-c",
                MixedTasks.call(MixedTasks.address(mixed.task("web", to)), 80)).text().strip()).isEqualTo(to));
      }
    }
  }

  @Test
  @Tag("gossip-33")
  void portsOfOurNodesLeadToTasksOnEngines() {
    ServiceSpec.Builder shop = MixedTasks.serving("shop", "");
    shop.getEndpointBuilder().setMode(ResolutionMode.VIP).addPorts(PortConfig.newBuilder()
        .setPublishMode(PublishMode.INGRESS).setPublishedPort(8080).setTargetPort(80));
    machines.swarm().create(shop.build());
    mixed.awaitEverywhere("shop");
    for (String entry : SWARMD_NODES) {
      Set<String> answered = new TreeSet<>();
      await(entry + " leads to all").atMost(Swarm.PATIENCE).until(() -> {
        // The port opens a moment after the tasks start.
        Output answer = machines.machine("m1").run("bash", "-c",
            MixedTasks.call(machines.lan().address(machines.machine(entry)), 8080));
        if (answer.succeeded()) {
          answered.add(answer.text().strip());
        }
        return answered.containsAll(machines.names());
      });
      assertThat(answered).containsExactlyInAnyOrderElementsOf(machines.names());
    }
  }

  @Test
  @Tag("gossip-30")
  void tasksInAllSubnetsReachEachOtherByAnotherPort() {
    String network = mixed.network("split", SMALL, "10.10.0.0/24");
    Map<String, String> places = new HashMap<>();
    for (String service : List.of("web", "shop")) {
      machines.swarm().create(MixedTasks.serving(service, network).build());
      mixed.awaitEverywhere(service);
      machines.names().forEach(name -> places.put(MixedTasks.address(mixed.task(service, name)), name));
    }
    assertThat(places.keySet()).as("some in each subnet").anyMatch(address -> address.startsWith("10.12."))
        .anyMatch(address -> address.startsWith("10.10."));
    machines.names().stream().filter(name -> name.startsWith("e")).forEach(name -> routeBetweenSubnets(name, network));

    for (String service : List.of("web", "shop")) {
      for (String from : machines.names()) {
        await(service + " on " + from + " reaches all").atMost(Swarm.PATIENCE).untilAsserted(() ->
            assertThat(mixed.replies(service, from, mixed.task(service, from).getId(), List.copyOf(places.keySet())).entrySet()
                .stream().collect(Collectors.toMap(Map.Entry::getKey, reply -> reply.getValue().name()))).isEqualTo(places));
      }
    }
    for (String name : machines.names()) {
      assertThat(machines.machine(name).run("cat", "/proc/net/udp").text())
          .contains(":%04X ".formatted(PORT)).doesNotContain(DEFAULT_PORT);
    }
  }

  /**
   * Enables routing between the subnets of a network. Docker Engine relies on the kernel's default, which is taken from the
   * machine's first network namespace. The Engines of this test run in other namespaces.
   */
  private static void routeBetweenSubnets(String engine, String network) {
    String namespace = machines.engine(engine).namespaces().resolve("1-" + network.substring(0, 10)).toString();
    machines.machine(engine).run("nsenter", "--net=" + namespace, "bash", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
        .orFail();
  }
}
