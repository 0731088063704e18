package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What remains when machines lose their power. */
@Tag("soak")
@Timeout(600)
@Needs({Tools.ROOT, "dockerd", "haproxy", "curl"})
@Execution(ExecutionMode.SAME_THREAD)
class RedundancySoakTest {

  /** The manager has no Engine, so the image is on m2 alone until m3 joins. */
  @Test
  void builtImageOutlivesItsNode() throws IOException {
    try (MachineSwarm machines = MachineSwarm.builder().managers(1).workers(1)
            .executor(TaskExecutor.containersOfInstalledEngine()).executorOn("m1", TaskExecutor.PROCESSES).start();
        Swarmd added = machines.another("m3")) {
      Swarmd manager = machines.nodes().getFirst();
      Swarmd builder = machines.nodes().getLast();
      for (String name : List.of("web", "idle")) {
        machines.engineOf(builder).docker("run", "--name", name, PythonImage.NAME, "bash", "-c", "echo " + name + " > /built")
            .orFail();
        machines.engineOf(builder).docker("commit", name, name + ":1").orFail();
        boolean isIdle = name.equals("idle");
        manager.docker("service", "create", "-d", "--name", name, "--no-resolve-image=" + isIdle, "--replicas",
            isIdle ? "0" : "1", "--constraint", "node.role==worker", name + ":1", "bash", "-c", "sleep 1000").orFail();
      }
      machines.swarm().awaitRunning("web", 1);
      awaitStatus(manager, "If m2 fails:\n  cannot restart, no other copy of the image: idle, web");

      // Without an overlay the manager has to relay the copies.
      added.machine().run("iptables", "-w", "-I", "INPUT", "-p", "udp", "--dport", "4789", "-j", "DROP").orFail();
      added.enter("join", "--token", manager.docker("swarm", "join-token", "-q", "worker").orFail(), manager.address());
      await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(status(manager).strip()).endsWith("If m2 fails:\n  down until restarted elsewhere: web"));
      machines.swarm().swarmctl().run("image", "prune", "--force").orFail();
      MachineSwarm.cutPower(builder);
      manager.docker("service", "scale", "-d", "idle=1").orFail();

      var engine = machines.engineOf(added);
      for (String name : List.of("web", "idle")) {
        await(name).atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(engine.containers(name))
            .map(container -> engine.in(container, "cat /built").text().strip()).containsExactly(name));
      }
    }
  }

  @Test
  void managerServesHttpsAndNamesTheOthersWithoutAQuorum() throws IOException {
    try (MachineSwarm machines = MachineSwarm.builder().managers(2).start()) {
      Swarmd first = machines.nodes().getFirst();
      first.docker("network", "create", "-d", "overlay", "front").orFail();
      for (String node : List.of("m1", "m2")) {
        first.docker("service", "create", "-d", "--no-resolve-image", "--name", "on-" + node, "--network", "front",
            "--constraint", "node.hostname==" + node, "--label", "swarmd.route=" + node + ".test:8000", "host", "python3",
            "-m", "http.server", "-d", Files.createDirectories(machines.directory().resolve("site")).toString()).orFail();
        machines.swarm().awaitRunning("on-" + node, 1);
      }
      Path root = machines.directory().resolve("root");
      String[] request = {"curl", "-sSf", "-m", "5", "--cacert", root.toString(), "--resolve",
          "m1.test:443:" + machines.ipv4(first.machine()), "https://m1.test"};
      // Changes take some seconds to reach the disk.
      await().atMost(Swarm.PATIENCE).during(Duration.ofSeconds(10)).untilAsserted(() -> {
        Files.writeString(root, machines.swarm().swarmctl().run("route", "ca").text());
        assertThat(machines.client().run(request).text()).contains("Directory listing");
      });

      machines.nodes().forEach(MachineSwarm::cutPower);
      machines.restorePower(first);

      awaitStatus(machines.nodes().getFirst(), "quorum m1", "cannot reach m2 (" + machines.nodes().getLast().address() + ")",
          "Same cause: route m2.test", "Same cause: service on-m2");
      await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(machines.client().run(request).text()).contains("Directory listing"));
    }
  }

  private static String status(Swarmd manager) {
    return manager.swarm().swarmctl().run("status").text();
  }

  private static void awaitStatus(Swarmd manager, String... parts) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(status(manager)).contains(parts));
  }
}
