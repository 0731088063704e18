package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Traffic while the only manager, machines or daemons fail. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FailuresTest {

  private MachineSwarm machines;

  @BeforeAll
  void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(2).start();
  }

  @AfterAll
  void end() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @AfterEach
  void removeServices() {
    machines.swarm().removeAll();
  }

  private Swarmd node(int number) {
    return machines.nodes().get(number - 1);
  }

  private String address(int number) {
    return machines.ipv4(node(number).machine());
  }

  /** Starts a service that answers on port {@link LineClient#PORT} of every machine. */
  private List<Task> startLineService(int replicas, String... flags) {
    List<String> line = new ArrayList<>(List.of("service", "create", "--detach", "--name", "talk", "--hostname",
        "{{.Task.Slot}}", "--replicas", Integer.toString(replicas), "--publish", LineClient.PORT + ":80"));
    line.addAll(List.of(flags));
    line.addAll(List.of("host", "/usr/bin/python3", "-c", LineClient.SERVER));
    node(1).docker(line.toArray(String[]::new)).orFail();
    List<Task> tasks = machines.swarm().awaitRunning("talk", replicas);
    machines.nodes().forEach(node -> await("it answers").atMost(Swarm.PATIENCE).until(() -> responds(node)));
    return tasks;
  }

  /** The same as a stack, without a health check. Its tasks listen after 3 s. */
  private void deploySlowLineService(int replicas, String constraint) throws IOException {
    Path program = Files.writeString(machines.directory().resolve("talk.py"), "import time\ntime.sleep(3)\n" + LineClient.SERVER);
    Path file = Files.writeString(machines.directory().resolve("line.yaml"), """
        services:
          talk:
            image: host
            command: [/usr/bin/python3, %s]
            hostname: "{{.Task.Slot}}"
            ports: ["%d:80"]
            deploy: {replicas: %d, placement: {constraints: [%s]}}
        """.formatted(program, LineClient.PORT, replicas, constraint));
    machines.swarm().swarmctl().shows("stack", "deploy", "--wait", "-c", file.toString(), "line");
    machines.nodes().forEach(node -> await("it answers").atMost(Swarm.PATIENCE).until(() -> responds(node)));
    await("all are ready").atMost(Swarm.PATIENCE)
        .until(() -> machines.swarm().running("line_talk").stream().noneMatch(Task::hasGate));
  }

  private boolean responds(Swarmd entry) {
    return call(entry).succeeded();
  }

  private Output call(Swarmd entry) {
    return machines.client().run("bash", "-c", "exec 3<> /dev/tcp/" + machines.ipv4(entry.machine()) + "/" + LineClient.PORT
        + " && echo who >&3 && read -t 10 name <&3");
  }

  private static void awaitMore(LineClient talk, String host) {
    int before = talk.from(host).size();
    await("more from " + host).atMost(Swarm.PATIENCE).until(() -> talk.from(host).size() > before + 2);
  }

  private void awaitDown(Swarmd node) {
    String name = node.machine().name();
    await(name + " is missed").atMost(Swarm.PATIENCE).ignoreExceptions().until(() -> machines.swarm().nodes(name)
        .stream().allMatch(known -> known.getStatus().getState() == NodeStatus.State.DOWN));
  }

  /** The network configuration in a machine's kernel: rules with their handles, and the entries for other nodes. */
  private static List<String> kernel(Swarmd node) {
    return node.machine().run("bash", "-c", """
        for space in "" $(ip netns list | cut -d' ' -f1); do
          inside=${space:+ip netns exec $space}
          $inside nft -a list ruleset | grep '# handle' | sed "s/^/$space /"
          { $inside ip neigh show nud permanent; $inside bridge fdb show | grep dst; $inside ip rule; } | sed "s/^/$space /"
        done
        """).orFail().lines().toList();
  }

  @Test
  @Tag("data-plane-17")
  void trafficContinuesWithoutManagersAndTheirReturnLeavesKernelUnchanged() {
    node(1).docker("network", "create", "--driver", "overlay", "inner").orFail();
    startLineService(3, "--network", "inner");
    // A port responds with its first task, and the node learns of the others a moment later.
    await("the node has all three tasks, and none of an earlier test").atMost(Swarm.PATIENCE).ignoreExceptions().until(() ->
        in(node(2), "nft list chain ip6 swarmd_mesh any_tcp_" + LineClient.PORT).contains("mod 3")
            && in(node(2), "ip netns list").lines().filter(name -> name.contains("-t-")).count() == 1);
    List<String> before = kernel(node(2));
    assertThat(before).anyMatch(line -> line.contains("swarmd_mesh")).anyMatch(line -> line.contains("vx0"));
    try (LineClient talk = new LineClient(machines.client(), machines.directory(), List.of(address(2), address(3)))) {
      node(1).kill();
      for (int call = 0; call < 10; call++) {
        assertThat(responds(node(2))).isTrue();
        assertThat(responds(node(3))).isTrue();
      }
      awaitMore(talk, address(2));
      awaitMore(talk, address(3));
    }
    Restarts.start(List.of(node(1)));
    machines.awaitReady();
    // This is sent after the complete set, so once it has arrived, the complete set has too.
    node(1).docker("service", "create", "--detach", "--name", "later", "--publish", "8091:80", "host", "sleep", "1000")
        .orFail();
    await("the new port").atMost(Swarm.PATIENCE).until(() -> kernel(node(2)).stream()
        .anyMatch(line -> line.contains("any_tcp_8091")));
    assertThat(kernel(node(2))).containsAll(before);
  }

  @Test
  @Tag("data-plane-14")
  void deadMachineLosesOnlyItsConnectionsAndIsAvoided() throws IOException {
    deploySlowLineService(2, "node.hostname==m3");
    try (LineClient talk = new LineClient(machines.client(), machines.directory(), List.of(address(1), address(2)))) {
      awaitMore(talk, address(1));
      awaitMore(talk, address(2));
      MachineSwarm.cutPower(node(2));
      awaitDown(node(2));
      awaitMore(talk, address(1));
      assertThat(talk.from(address(1))).allMatch(answer -> answer.matches("[12]"));
      await("the other ends").atMost(Swarm.PATIENCE).until(() -> talk.from(address(2)).getLast().startsWith("broken"));
    }
    machines.restorePower(node(2));
    machines.awaitReady();
    deploySlowLineService(6, "node.platform.os==linux");
    List<Task> tasks = machines.swarm().awaitRunning("line_talk", 6);
    assertThat(tasks).extracting(Task::getNodeId).contains(id(3), id(1));
    String lost = id(3);

    Path alerts = receiveAlerts();
    MachineSwarm.cutPower(node(3));
    try {
      awaitDown(node(3));
      await("the replacements are ready").atMost(Swarm.PATIENCE).until(() -> {
        call(node(1)).orFail();
        return machines.swarm().running("line_talk").stream().filter(task -> !task.getNodeId().equals(lost) && !task.hasGate())
            .count() == 6;
      });
      for (int call = 0; call < 30; call++) {
        call(node(1)).orFail();
      }
      await("the alert").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(alerts).content().contains("Problem: node m3"));
    } finally {
      machines.restorePower(node(3));
    }
    machines.awaitReady();
  }

  /** Sets a webhook at the client's machine. Returns the file with what arrives there. */
  private Path receiveAlerts() throws IOException {
    Path alerts = machines.directory().resolve("alerts");
    machines.client().daemon(alerts, List.of("/usr/bin/python3", "-uc", """
        from http.server import *
        class Hook(BaseHTTPRequestHandler):
          def do_POST(self):
            print(self.rfile.read(int(self.headers["Content-Length"])))
            self.send_response(204)
            self.end_headers()
        HTTPServer(("", 9000), Hook).serve_forever()
        """));
    Path url = Files.writeString(machines.directory().resolve("url"), "http://" + machines.ipv4(machines.client()) + ":9000");
    machines.swarm().swarmctl().shows("webhook", "set", "--url-file", url.toString());
    return alerts;
  }

  @Test
  void aCrashedTaskRestartsWithoutManagersAndTheirReturnReplacesNone() {
    Task task = startLineService(1, "--constraint", "node.hostname==m2").getFirst();
    int process = task.getStatus().getContainer().getPid();
    machines.lan().unplug(node(1).machine());
    try {
      in(node(2), "kill -9 -- -" + process);
      await("the task responds again").atMost(Swarm.PATIENCE).until(() -> responds(node(3)));
      awaitDown(node(2));
    } finally {
      machines.lan().plug(node(1).machine());
    }
    machines.awaitReady();
    await("the manager knows of the restart").atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(machines.swarm().running("talk")).singleElement().satisfies(running -> {
          assertThat(running.getId()).isEqualTo(task.getId());
          assertThat(running.getStatus().getContainer().getPid()).isNotEqualTo(process);
        }));
  }

  private String id(int number) {
    return machines.swarm().awaitReady(node(number).machine().name()).getId();
  }

  @Test
  @Tag("data-plane-18")
  void restartedDaemonKeepsConnectionsAndCleansUpRemovedTasks() {
    Swarmd node = node(2);
    List<Task> tasks = startLineService(2, "--constraint", "node.hostname==m2");
    try (LineClient talk = new LineClient(machines.client(), machines.directory(), List.of(address(2)))) {
      awaitMore(talk, address(2));
      String partner = talk.from(address(2)).getLast();
      Task gone = tasks.stream().filter(task -> !partner.equals(Long.toString(task.getSlot()))).findFirst().orElseThrow();
      String process = Integer.toString(gone.getStatus().getContainer().getPid());
      String address = in(node,
          "nsenter --target " + process + " --net ip -4 -o address show out0 | grep -o '172[0-9.]*' | head -1");
      assertThat(in(node, "nft list ruleset")).contains(address);
      in(node, "ip netns add foreign; ip link add foreign0 type dummy; nft add table ip foreign; nft add chain ip foreign c");

      node.kill();
      assertThat(in(node, "nsenter --target " + process + " --net dig +timeout=30 @127.0.0.11 talk"))
          .as("the standby DNS server starts from the built jars").contains("status:");
      in(node, "kill -9 -- -" + process);
      Restarts.start(List.of(node));

      await("what it had is gone").atMost(Swarm.PATIENCE).until(() -> !in(node, "ip netns list").contains(gone.getId())
          && !in(node, "nft list ruleset").contains(address + " "));
      awaitMore(talk, address(2));
      assertThat(talk.from(address(2))).containsOnly(partner);
      assertThat(in(node, "ip netns list; ip link show foreign0; nft list table ip foreign"))
          .contains("foreign", "foreign0", "chain c");
    }
  }

  private static String in(Swarmd node, String line) {
    return node.machine().run("bash", "-c", line).orFail();
  }
}
