package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code swarmd} nodes and Docker Engines with unusual routes between them. */
@Timeout(400)
class MixedSubnetsTest {

  private static final int PORT = 4790;
  private static final String USUAL_PORT = ":12B5 ";
  /** Has room for three tasks, the gateway and the addresses of two Engines. */
  private static final String SMALL = "10.9.0.0/29";

  private static MixedSwarm mixed;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    mixed = MixedSwarm.start(new BuiltProgram("swarmd"), 1, 2, 2, "--data-path-port", Integer.toString(PORT));
  }

  @AfterAll
  static void stop() throws IOException {
    if (mixed != null) {
      mixed.close();
    }
  }

  @Test
  @Tag("gossip-30")
  void tasksInAllSubnetsReachEachOtherByAnotherPort() {
    String network = mixed.network("back", SMALL, "10.10.0.0/24");
    Map<String, String> places = new HashMap<>();
    for (String service : List.of("web", "shop")) {
      mixed.swarm().create(MixedSwarm.serving(service, network).build());
      mixed.awaitEverywhere(service);
      mixed.names().forEach(name -> places.put(MixedSwarm.address(mixed.task(service, name)), name));
    }
    assertThat(places.keySet()).as("some in each subnet").anyMatch(address -> address.startsWith("10.9."))
        .anyMatch(address -> address.startsWith("10.10."));
    mixed.names().stream().filter(name -> name.startsWith("e")).forEach(name -> routeBetweenSubnets(name, network));

    for (String service : List.of("web", "shop")) {
      for (String from : mixed.names()) {
        await(service + " on " + from + " reaches all").atMost(Swarm.PATIENCE).untilAsserted(() ->
            assertThat(mixed.replies(service, from, mixed.task(service, from).getId(), List.copyOf(places.keySet())).entrySet()
                .stream().collect(Collectors.toMap(Map.Entry::getKey, reply -> reply.getValue().name()))).isEqualTo(places));
      }
    }
    for (String name : mixed.names()) {
      assertThat(mixed.machine(name).run("cat", "/proc/net/udp").text())
          .contains(":%04X ".formatted(PORT)).doesNotContain(USUAL_PORT);
    }
  }

  /**
   * Enables routing between the subnets of a network. Docker Engine relies on the kernel's default, which is taken from the
   * machine's first network namespace. The Engines of this test run in other namespaces.
   */
  private static void routeBetweenSubnets(String engine, String network) {
    String namespace = mixed.engine(engine).namespaces().resolve("1-" + network.substring(0, 10)).toString();
    mixed.machine(engine).run("nsenter", "--net=" + namespace, "bash", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward").orFail();
  }
}
