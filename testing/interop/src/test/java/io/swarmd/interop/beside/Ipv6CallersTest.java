package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** IPv6 clients of containers whose Engine supports only IPv4. One machine runs the task, the other does not. */
@Tag("soak")
@Timeout(400)
class Ipv6CallersTest {

  /** Answers on TCP port 80 and UDP port 81 with the client's address, and logs which processes have IPv6. */
  private static final String SERVE = """
      import socket, threading
      print(open("/proc/net/if_inet6").read(), flush=True)
      streams = socket.create_server(("::", 80), family=socket.AF_INET6, dualstack_ipv6=True)
      packets = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
      packets.bind(("::", 81))
      def answer():
          while True:
              caller = packets.recvfrom(99)[1]
              packets.sendto(caller[0].encode(), caller)
      threading.Thread(target=answer, daemon=True).start()
      while True:
          caller, address = streams.accept()
          caller.sendall(address[0].encode())
          caller.close()
      """;
  private static final String CALL = """
      import socket, sys
      kind = socket.SOCK_DGRAM if sys.argv[1] == "udp" else socket.SOCK_STREAM
      caller = socket.socket(socket.AF_INET6 if ":" in sys.argv[2] else socket.AF_INET, kind)
      caller.settimeout(3)
      caller.connect((sys.argv[2], int(sys.argv[3])))
      if sys.argv[1] == "udp": caller.send(b"who")
      print(caller.recv(99).decode().replace("::ffff:", ""), end="")
      """;

  private static MachineSwarm machines;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(1).executor(TaskExecutor.containers()).network(Lan::atProvider).start();
  }

  @AfterAll
  static void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  private static String call(Machine from, String protocol, String host, int port) {
    return from.run("/usr/bin/python3", "-c", CALL, protocol, host, Integer.toString(port)).text();
  }

  private static void assertResponds() {
    Machine client = machines.client();
    for (Swarmd entry : machines.nodes()) {
      String name = entry.machine().name();
      for (String protocol : List.of("tcp", "udp")) {
        int port = protocol.equals("tcp") ? 7000 : 7001;
        await(protocol + " by " + name).atMost(Swarm.PATIENCE).untilAsserted(() -> {
          assertThat(call(client, protocol, machines.ipv6(entry.machine()), port)).isEqualTo(machines.ipv6(client));
          assertThat(call(client, protocol, machines.ipv4(entry.machine()), port)).isEqualTo(machines.ipv4(client));
        });
      }
    }
  }

  private static String links(Swarmd node) {
    return node.machine().run("ip", "-o", "link").orFail();
  }

  private static void create(String name, String... more) {
    List<String> line = new ArrayList<>(List.of("service", "create", "-d", "--name", name, "--constraint",
        "node.hostname==m1", "--publish", "7000:80", "--publish", "7001:81/udp", "--no-resolve-image"));
    line.addAll(List.of(more));
    machines.running().docker(line.toArray(String[]::new)).orFail();
    machines.swarm().awaitRunning(name, 1);
  }

  private static void remove(String name) {
    machines.swarm().remove(name);
    await("nothing is left").atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(links(machines.nodes().getFirst())).doesNotContain("swarmd-c"));
  }

  @Test
  void everyNodeForwardsToContainerAndPreservesClientAddress() {
    create("web", "--publish", "mode=host,published=7002,target=80", PythonImage.NAME, "/usr/bin/python3", "-c", SERVE);
    assertResponds();
    Swarmd node = machines.nodes().getFirst();
    assertThat(call(machines.client(), "tcp", machines.ipv6(node.machine()), 7002)).as("the Engine answers").isNotEmpty();

    Engine engine = machines.engineOf(node);
    engine.docker("restart", engine.container("web").orElseThrow()).orFail();
    await("another container").atMost(Swarm.PATIENCE).until(() -> engine.container("web").isPresent());
    assertResponds();
    remove("web");
  }

  @Test
  void theyReachAContainerInNetworksAlsoWhileTheDaemonStartsAgain() {
    machines.running().docker("network", "create", "-d", "overlay", "back").orFail();
    create("inside", "--network", "back", "--restart-condition", "none", "--sysctl", "net.ipv6.conf.lo.disable_ipv6=0",
        PythonImage.NAME, "/usr/bin/python3", "-c", SERVE);
    assertResponds();
    Engine engine = machines.engineOf(machines.nodes().getFirst());
    assertThat(engine.docker("logs", engine.container("inside").orElseThrow()).text())
        .as("a setting for programs that look for IPv6 only when they start").contains("lo");

    Swarmd node = machines.nodes().getFirst();
    node.kill();
    assertThat(call(machines.client(), "tcp", machines.ipv6(node.machine()), 7000))
        .isEqualTo(machines.ipv6(machines.client()));
    node.start();
    machines.awaitReady();
    assertResponds();
    remove("inside");
  }
}
