package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.ServiceSpec;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One network with tasks on {@code swarmd} nodes and on Docker Engines. No manager shares its machine with an Engine. */
@Timeout(400)
class MixedNetworksTest {

  private static final List<String> OURS = List.of("s1", "s2");
  private static final List<String> ENGINES = List.of("e1", "e2");

  private static MixedSwarm mixed;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    mixed = MixedSwarm.start(1, OURS.size(), ENGINES.size());
  }

  @AfterAll
  static void stop() throws IOException {
    if (mixed != null) {
      mixed.close();
    }
  }

  @AfterEach
  void removeServices() {
    mixed.swarm().removeAll();
  }

  @Test
  @Tag("gossip-3")
  @Tag("gossip-10")
  @Tag("gossip-11")
  @Tag("gossip-12")
  void everyTaskReachesEveryOtherByAddressAndName() {
    mixed.swarm().create(MixedSwarm.serving("web", mixed.network("back", "10.9.0.0/24")).build());
    mixed.awaitEverywhere("web");
    for (String from : mixed.names()) {
      for (String to : mixed.names()) {
        String address = MixedSwarm.address(mixed.task("web", to));
        await(from + " reaches " + to).atMost(Swarm.PATIENCE).untilAsserted(() -> {
          assertThat(mixed.ask("web", from, address)).isEqualTo(to);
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
    String manager = mixed.lan().address(mixed.machine("s1"));

    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(Files.readString(mixed.engine("e2").log()))
        .containsPattern("Node swarmd-[0-9a-f]+/" + manager + ", joined gossip"));
    assertThat(Files.readString(mixed.engine("e2").log())).doesNotContain("Error in joining gossip cluster");
  }

  /** With IPVS, callers of virtual IPs have the address that their Engine has in the network. */
  @Test
  @Tag("gossip-13")
  void tasksAnswerTheAddressOfAnEngineInTheirNetwork() {
    String network = mixed.network("balanced", "10.11.0.0/24");
    mixed.swarm().create(MixedSwarm.serving("web", network).build());
    mixed.awaitEverywhere("web");
    for (String engine : ENGINES) {
      String balancer = mixed.engine(engine).namespaces().resolve("lb_" + network.substring(0, 9)).toString();
      for (String to : OURS) {
        await(engine + " reaches " + to).atMost(Swarm.PATIENCE).untilAsserted(() ->
            assertThat(mixed.machine(engine).run("nsenter", "--net=" + balancer, "bash", "-c",
                MixedSwarm.call(MixedSwarm.address(mixed.task("web", to)), 80)).text().strip()).isEqualTo(to));
      }
    }
  }

  @Test
  @Tag("gossip-33")
  void portsOfOurNodesLeadToTasksOnEngines() {
    ServiceSpec.Builder shop = MixedSwarm.serving("shop", "");
    shop.getEndpointBuilder().setMode(ResolutionMode.VIP).addPorts(PortConfig.newBuilder()
        .setPublishMode(PublishMode.INGRESS).setPublishedPort(8080).setTargetPort(80));
    mixed.swarm().create(shop.build());
    mixed.awaitEverywhere("shop");
    for (String entry : OURS) {
      Set<String> answered = new TreeSet<>();
      await(entry + " leads to all").atMost(Swarm.PATIENCE).until(() -> {
        // The port opens a moment after the tasks start.
        Output answer = mixed.machine("s1").run("bash", "-c",
            MixedSwarm.call(mixed.lan().address(mixed.machine(entry)), 8080));
        if (answer.succeeded()) {
          answered.add(answer.text().strip());
        }
        return answered.containsAll(mixed.names());
      });
      assertThat(answered).containsExactlyInAnyOrderElementsOf(mixed.names());
    }
  }
}
