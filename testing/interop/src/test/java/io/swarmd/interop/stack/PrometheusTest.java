package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Debian's Prometheus with the example configuration, which finds all nodes by itself and reads their metrics. */
@Timeout(400)
class PrometheusTest {

  private static final Path EXAMPLES = Checkout.file("docs/examples/monitoring");

  private MachineSwarm machines;

  /** Copies the example configuration, with another path of the socket and shorter intervals. */
  private Path configuration(Swarmd manager) throws IOException {
    Path directory = Files.createDirectories(machines.directory().resolve("prometheus"));
    Files.copy(EXAMPLES.resolve("alerts.yml"), directory.resolve("alerts.yml"));
    String text = Files.readString(EXAMPLES.resolve("prometheus.yml"))
        .replace("/var/run/docker.sock", machines.directory().resolve(manager.machine().name() + "/docker.sock").toString())
        .replace("scrape_interval: 15s", "scrape_interval: 1s\n  evaluation_interval: 1s");
    return Files.writeString(directory.resolve("prometheus.yml"), text);
  }

  private static String runQuery(Machine machine, String query) {
    return machine.run("curl", "-sG", "http://127.0.0.1:9090/api/v1/query", "--data-urlencode", "query=" + query).text();
  }

  private static void awaitValue(Machine machine, String query, String value) {
    await(query + " is " + value).atMost(Swarm.PATIENCE)
        .untilAsserted(() -> assertThat(runQuery(machine, query)).contains("\"" + value + "\"]"));
  }

  @AfterEach
  void end() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @Test
  @Tag("automation-48")
  void findsEveryNodeAndReadsIt() throws IOException {
    Machine.needPrograms();
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/prometheus")), "no Prometheus");
    machines = MachineSwarm.builder().managers(1).workers(2).flags("--listen-metrics", "0.0.0.0:9323").start();
    Swarmd manager = machines.leader();
    manager.docker("service", "create", "-d", "--name", "web", "--replicas", "2", "host", "sleep", "1000").orFail();
    Machine machine = manager.machine();
    Path configuration = configuration(manager);
    // It ends with its machine.
    machine.daemon(configuration.resolveSibling("log"), List.of("prometheus",
        "--config.file=" + configuration, "--storage.tsdb.path=" + configuration.resolveSibling("data")));
    awaitValue(machine, "sum(up{job=\"swarm\"})", "3");
    awaitValue(machine, "sum(swarm_manager_leader)", "1");
    awaitValue(machine, "max(swarm_manager_nodes{state=\"ready\"})", "3");
    awaitValue(machine, "max(swarm_manager_tasks_total{state=\"running\"})", "2");
    awaitValue(machine, "count(swarm_node_info)", "3");
    awaitValue(machine, "swarm_service_tasks_running{service=\"web\"}", "2");
    awaitValue(machine, "swarm_service_tasks_wanted{service=\"web\"}", "2");
    // The same query as in cAdvisor dashboards.
    String service = "container_label_com_docker_swarm_service_name";
    awaitValue(machine, "count(rate(container_cpu_usage_seconds_total{image!=\"\"," + service + "=\"web\"}[1m]))", "2");
    awaitValue(machine, "count(sum by (" + service + ") (container_memory_usage_bytes{name=~\".+\"}) > 0)", "1");
    awaitValue(machine, "count(time() - container_last_seen < 30"
        + " and on (container_label_com_docker_swarm_task_id) time() - container_start_time_seconds < 300)", "2");
    awaitValue(machine, "count(swarm_node_disk_free_bytes > 0)", "3");
    assertThat(machine.run("curl", "-s", "http://127.0.0.1:9090/api/v1/rules").text())
        .contains("SwarmHasNoLeader").doesNotContain("\"health\":\"err\"");
    assertThat(machine.run("bash", "-c", "curl -s http://127.0.0.1:9323/metrics | promtool check metrics").text())
        .as("what promtool finds about metrics of ours").doesNotContain("swarm_node").doesNotContain("no help text");
  }
}
