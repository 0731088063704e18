package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.v1.NetworkFault;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.model.status.NextStep;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Containers on m1, one of two nodes at a hosting provider. The client's private address is inside the subnet of "front". */
@Tag("soak")
@Timeout(600)
class ProviderNetworkTest {

  private static final String PYTHON = "/usr/bin/python3";
  /** Reads several full segments, and answers with the client's address. */
  private static final String SERVE = """
      import socket
      server = socket.create_server(("::", 80), family=socket.AF_INET6, dualstack_ipv6=True)
      while True:
          client, address = server.accept()
          with client:
              client.recv(5000, socket.MSG_WAITALL)
              client.sendall(b"from " + address[0].replace("::ffff:", "").encode())
      """;
  private static final String CALL = """
      import socket, sys
      server = socket.create_connection((sys.argv[1], int(sys.argv[2])), 3)
      server.sendall(bytes(5000))
      print(server.recv(99).decode(), end="")
      """;

  private MachineSwarm machines;
  private Machine host;
  private Engine engine;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(1).executor(TaskExecutor.containers()).network(Lan::atProvider).start();
    host = machines.running().machine();
    engine = machines.engineOf(machines.running());
    machines.client().daemon(machines.directory().resolve("world.log"), List.of(PYTHON, "-c", SERVE));
    machines.client().run("ip", "route", "add", "172.16.0.0/12", "via", machines.ipv4(host)).orFail();
    machines.running().docker("network", "create", "-d", "overlay", "--subnet", "10.0.1.0/24", "front").orFail();
    machines.running().docker("network", "create", "-d", "overlay", "--ipv6", "six").orFail();
    create("web", "--network=front", "--publish=7000:80");
    create("worker", "--network=six");
    create("alone", "--publish=7001:80");
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  private void create(String name, String... options) {
    machines.running().docker(Stream.of(
        List.of("service", "create", "-d", "--name", name, "--constraint", "node.hostname==m1", "--no-resolve-image"),
        List.of(options), List.of(PythonImage.NAME, PYTHON, "-c", SERVE)).flatMap(List::stream).toArray(String[]::new)).orFail();
    machines.swarm().awaitRunning(name, 1);
  }

  private static String call(Machine from, String address, int port) {
    return from.run(PYTHON, "-c", CALL, address, Integer.toString(port)).text();
  }

  private String call(String service, String address, int port) {
    return engine.docker("exec", engine.container(service).orElseThrow(), PYTHON, "-c", CALL, address, Integer.toString(port))
        .text();
  }

  private static void awaitResponse(Supplier<String> call, String clientAddress) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(call.get()).startsWith("from " + clientAddress));
  }

  private void assertPortsAnswer() {
    Machine client = machines.client();
    for (Machine entry : machines.nodes().stream().map(Swarmd::machine).toList()) {
      awaitResponse(() -> call(client, machines.ipv4(entry), 7000), machines.ipv4(client));
      awaitResponse(() -> call(client, machines.ipv6(entry), 7000), machines.ipv6(client));
      for (String address : List.of(machines.ipv4(entry), machines.ipv6(entry), machines.lan().privateAddress(entry))) {
        awaitResponse(() -> call(client, address, 7000), "");
        awaitResponse(() -> call(host, address, 7000), "");
        awaitResponse(() -> call("worker", address, 7000), "");
      }
    }
  }

  private void assertContainersCallOut() {
    for (String service : List.of("web", "worker", "alone")) {
      awaitResponse(() -> call(service, machines.ipv4(machines.client()), 80), machines.ipv4(host));
    }
    awaitResponse(() -> call("worker", machines.ipv6(machines.client()), 80), machines.ipv6(host));
  }

  private void assertIsolated(String service, String bridge) {
    String format = "{{range $id, $container := .Containers}}{{$id}} {{$container.IPv4Address}} {{end}}";
    String address = engine.docker("network", "inspect", "-f", format, bridge).orFail()
        .replaceAll("(?s).*" + engine.container(service).orElseThrow() + "\\w* ([0-9.]+).*", "$1");
    awaitResponse(() -> call(host, address, 80), "");
    assertThat(call(machines.client(), address, 80)).containsAnyOf("refused", "timed out");
    assertThat(call("worker", address, 80)).containsAnyOf("refused", "timed out");
  }

  @Test
  void portsOutboundAccessAndIsolationDoNotNeedDockersRules() {
    assertPortsAnswer();
    assertContainersCallOut();

    assertThat(host.run("nft", "list", "ruleset").orFail()).as("the Engine uses nftables").contains("docker_gwbridge", "DOCKER");
    host.run("nft", "flush", "ruleset").orFail();

    assertPortsAnswer();
    assertContainersCallOut();
    assertIsolated("web", "docker_gwbridge");
    assertIsolated("alone", "bridge");
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(faults()).extracting(NetworkFault::getNextStep).contains(NextStep.RESTART_ENGINE.text()));

    create("later", "--network=six");
    awaitResponse(() -> call("later", machines.ipv4(machines.client()), 80), machines.ipv4(host));

    engine.stop();
    engine.start();
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(faults()).noneMatch(fault -> fault.getCode() == NetworkFault.Code.ENGINE_RULES_MISSING));
    await("the caller's task is replaced too").atMost(Swarm.PATIENCE).until(() -> engine.container("worker").isPresent());
    assertPortsAnswer();
  }

  private List<NetworkFault> faults() {
    return machines.swarm().nodes("m1").getFirst().getDescription().getNetwork().getFaultsList();
  }
}
