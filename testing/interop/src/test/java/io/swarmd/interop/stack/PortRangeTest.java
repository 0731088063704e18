package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.model.status.NextStep;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Port ranges and ports in use, on a manager and two workers of which one has the task. */
@Tag("soak")
@Timeout(300)
class PortRangeTest {

  private static final int FIRST = 49_152;
  private static final int LAST = 65_535;
  private static final long MAX_GROWTH_BYTES = 30L << 20;
  private static final String SERVER = """
      import select, socket
      servers = [socket.socket(type=socket.SOCK_DGRAM) for _ in range(2)]
      servers[0].bind(("", %d))
      servers[1].bind(("", %d))
      while True:
          for server in select.select(servers, [], [])[0]:
              server.sendto(b"answer", server.recvfrom(9)[1])
      """.formatted(FIRST, LAST);
  private static final String CLIENT = """
      import socket, sys
      for address in sys.argv[2:]:
          for port in sys.argv[1].split(","):
              client = socket.socket(type=socket.SOCK_DGRAM)
              client.settimeout(0.3)
              client.sendto(b"x", (address, int(port)))
              client.recv(9)
      """;

  private MachineSwarm machines;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(2).start();
  }

  @AfterEach
  void end() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  private Output deploy(String stack, String ports) throws IOException {
    return deploy(stack, ports, "--detach");
  }

  private Output deploy(String stack, String ports, String waiting) throws IOException {
    Path server = Files.writeString(machines.directory().resolve("server.py"), SERVER);
    Path file = Files.writeString(machines.directory().resolve(stack + ".yml"), """
        services:
          server:
            image: host
            command: [/usr/bin/python3, %s]
            ports: ["%s/udp"]
            deploy: {placement: {constraints: [node.hostname==m2]}}
        """.formatted(server, ports));
    return machines.swarm().swarmctl()
        .run("stack", "deploy", waiting, "--resolve-image", "never", "-c", file.toString(), stack);
  }

  private boolean allNodesAnswer(String ports) {
    return machines.client().run(Stream.concat(Stream.of("/usr/bin/python3", "-c", CLIENT, ports),
        machines.nodes().stream().map(node -> machines.ipv4(node.machine()))).toArray(String[]::new)).succeeded();
  }

  private void awaitStatus(String... parts) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(machines.swarm().swarmctl().run("status").text()).contains(parts));
  }

  @Test
  void aRangeCostsAboutAsMuchAsOnePort() throws IOException {
    deploy("single", "3478:" + FIRST).orFail();
    await("one port answers").atMost(Swarm.PATIENCE).until(() -> allNodesAnswer("3478"));
    Map<Swarmd, Long> before = new LinkedHashMap<>();
    for (Swarmd node : machines.nodes()) {
      before.put(node, node.anonymousBytes());
    }

    deploy("turn", "%1$d-%2$d:%1$d-%2$d".formatted(FIRST, LAST)).orFail();

    await("both ends answer").atMost(Duration.ofSeconds(5)).until(() -> allNodesAnswer(FIRST + "," + LAST));
    for (Swarmd node : machines.nodes()) {
      assertThat(node.anonymousBytes() - before.get(node)).as(node.machine().name()).isLessThan(MAX_GROWTH_BYTES);
    }
    awaitStatus("51820/udp: in use by swarmd's tunnel");
  }

  @Test
  void thePortOfTheTunnelIsRefusedUntilTheTunnelMoves() throws IOException {
    await("the tunnels").atMost(Swarm.PATIENCE)
        .until(() -> machines.swarm().nodes().stream().allMatch(node -> node.getDescription().hasTunnel()));

    Output refused = deploy("vpn", "51820:" + FIRST);

    assertThat(refused.succeeded()).isFalse();
    assertThat(refused.text()).contains(NextStep.MOVE_TUNNEL.text());
    assertThat(machines.swarm().service("vpn_server")).isEmpty();

    for (Swarmd node : machines.nodes()) {
      node.stop();
      node.upgrade("--tunnel-port", "51821");
      node.start();
    }
    await("the tunnels have moved").atMost(Swarm.PATIENCE).ignoreExceptions()
        .until(() -> machines.swarm().nodes().stream().allMatch(node -> node.getDescription().getTunnel().getPort() == 51_821));
    deploy("vpn", "51820:" + FIRST).orFail();
    await("the port answers").atMost(Swarm.PATIENCE).until(() -> allNodesAnswer("51820"));
  }

  @Test
  void aPortInUseIsAProblemUntilItIsFree() throws IOException {
    Daemon program = machines.nodes().getLast().machine()
        .daemon(machines.directory().resolve("program.log"), List.of("/usr/bin/python3", "-c", SERVER));
    await("the program").atMost(Swarm.PATIENCE)
        .until(() -> machines.nodes().getLast().machine().run("ss", "-lun").text().contains(":" + LAST));
    deploy("busy", LAST + ":" + FIRST).orFail();
    awaitStatus("node m3", "65535/udp: in use by another program", NextStep.FREE_PORT.text());
    program.stop();
    awaitStatus("No problems");
    await("the port answers").atMost(Swarm.PATIENCE).until(() -> allNodesAnswer("65535"));

    Output failed = deploy("busy", "4789:" + FIRST, "--wait");

    assertThat(failed.succeeded()).isFalse();
    assertThat(failed.text()).contains("no node can publish port 4789/udp", NextStep.PUBLISH_OTHER_PORT.text());
    deploy("busy", "4790:" + FIRST).orFail();
    await("the other port answers").atMost(Swarm.PATIENCE).until(() -> allNodesAnswer("4790"));
  }

  @Test
  void statusNamesTheManagersOwnPort() {
    machines.running().docker("service", "create", "--detach", "--publish", Swarmd.PORT + ":80", "host", "sleep", "1000")
        .orFail();

    awaitStatus("node m1", "4242/tcp: in use by swarmd's manager API");
  }
}
