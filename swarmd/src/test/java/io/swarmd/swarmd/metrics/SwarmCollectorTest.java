package io.swarmd.swarmd.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.model.access.Policy;
import io.swarmd.store.state.StoreState;
import io.swarmd.swarmd.metrics.NodeMetrics.PrometheusMetrics;
import io.swarmd.swarmd.metrics.SwarmCollector.ManagerState;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The metrics that Prometheus reads, with Docker Engine's names. */
class SwarmCollectorTest {

  private static final StoreState CLUSTER = StoreState.EMPTY.with(
      node("a", NodeStatus.State.READY), node("b", NodeStatus.State.READY), node("c", NodeStatus.State.DOWN),
      task("1", TaskState.RUNNING), task("2", TaskState.RUNNING), task("3", TaskState.FAILED),
      Secret.newBuilder().setId("s").build());

  private final Instant now = Instant.now();

  private final NodeCredentials self = NodeCredentials.issue(CertificateAuthority.create(now),
      new NodeSubject("node", Role.MANAGER, "swarm"), Duration.ofHours(2), now);

  private static Node node(String id, NodeStatus.State state) {
    return Node.newBuilder().setId(id).setStatus(NodeStatus.newBuilder().setState(state)).build();
  }

  private static Task task(String id, TaskState state) {
    return Task.newBuilder().setId(id).setStatus(TaskStatus.newBuilder().setState(state)).build();
  }

  private List<String> read(Optional<ManagerState> manager) throws Exception {
    try (PrometheusMetrics metrics = PrometheusMetrics.serve(new HostAndPort("127.0.0.1", 0));
        HttpClient client = HttpClient.newHttpClient()) {
      metrics.add(new SwarmCollector(() -> self, () -> manager));
      metrics.count("swarm_store_entries_total", 3);
      metrics.time("swarm_store_write_tx_latency_seconds", Duration.ofMillis(20));
      HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + metrics.port() + "/metrics")).build();
      return client.send(request, HttpResponse.BodyHandlers.ofString()).body().lines().toList();
    }
  }

  @Test
  void leaderReportsTeamUsage() throws Exception {
    AccessPolicy.Builder policy = AccessPolicy.newBuilder();
    policy.addTeamsBuilder().setName("shop").addStacks("shop").getQuotaBuilder().setNanoCpus(8_000_000_000L);
    Task.Builder task = task("4", TaskState.RUNNING).toBuilder().setServiceId("web").setNodeId("a");
    task.getServiceAnnotationsBuilder().setName("shop_web");
    task.getSpecBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(500_000_000);
    StoreState shared = CLUSTER.with(new Policy(policy.build()).toResource(Optional.empty()), task.build());

    assertThat(read(Optional.of(ManagerState.once(shared, true)))).filteredOn(line -> line.startsWith("swarm_team"))
        .containsExactlyInAnyOrder("swarm_team_quota{resource=\"cpus\",team=\"shop\"} 8.0",
            "swarm_team_used{resource=\"cpus\",team=\"shop\"} 0.5", "swarm_team_used{resource=\"tasks\",team=\"shop\"} 1.0",
            "swarm_team_used{resource=\"memory_bytes\",team=\"shop\"} 0.0");
  }

  @Test
  void aManagerCountsTheSwarm() throws Exception {
    assertThat(read(Optional.of(ManagerState.once(CLUSTER, true)))).contains(
        "# TYPE swarm_manager_tasks_total gauge",
        "swarm_manager_leader 1.0",
        "swarm_manager_nodes{state=\"ready\"} 2.0",
        "swarm_manager_nodes{state=\"down\"} 1.0",
        "swarm_manager_nodes{state=\"disconnected\"} 0.0",
        "swarm_manager_tasks_total{state=\"running\"} 2.0",
        "swarm_manager_tasks_total{state=\"failed\"} 1.0",
        "swarm_manager_tasks_total{state=\"pending\"} 0.0",
        "swarm_manager_secrets_total 1.0",
        "swarm_manager_services_total 0.0",
        "swarm_node_info{node_id=\"node\",swarm_id=\"swarm\"} 1.0",
        "swarm_node_manager 1.0",
        "swarm_store_entries_total 3.0",
        "swarm_store_write_tx_latency_seconds_count 1",
        "swarm_raft_snapshot_latency_seconds_count 0");
  }

  @Test
  void workerReportsNoSwarmCounts() throws Exception {
    assertThat(read(Optional.empty())).contains("swarm_node_manager 0.0", "swarm_manager_leader 0.0",
        "swarm_manager_nodes{state=\"ready\"} 0.0", "swarm_manager_services_total 0.0");
  }

  @Test
  void everyMetricOfOursIsDescribed() throws Exception {
    List<String> lines = read(Optional.of(ManagerState.once(CLUSTER, false)));
    List<String> types = lines.stream().filter(line -> line.startsWith("# TYPE swarm_"))
        .map(line -> line.split(" ")[2]).toList();
    assertThat(types).isNotEmpty().doesNotHaveDuplicates()
        .allSatisfy(name -> assertThat(lines).anyMatch(line -> line.startsWith("# HELP " + name + " ")));
  }
}
