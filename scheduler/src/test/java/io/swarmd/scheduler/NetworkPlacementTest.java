package io.swarmd.scheduler;

import static io.swarmd.scheduler.Samples.node;
import static io.swarmd.scheduler.Samples.on;
import static io.swarmd.scheduler.Samples.pending;
import static io.swarmd.scheduler.Samples.running;
import static io.swarmd.scheduler.Samples.service;
import static io.swarmd.scheduler.Samples.swarmd;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks of a network run on all nodes that support it, both Docker Engines and {@code swarmd}. */
class NetworkPlacementTest {

  private final LoopOnState cluster = new LoopOnState(new Scheduler()).start();

  private static Task[] many(int count, String serviceId, String... networks) {
    return Arrays.stream(pending(count, serviceId)).map(task -> on(task, networks)).toArray(Task[]::new);
  }

  private Set<String> nodesOf(String serviceId) {
    return cluster.state().all(Table.TASK).stream().filter(task -> task.getServiceId().equals(serviceId))
        .map(Task::getNodeId).collect(Collectors.toSet());
  }

  @Test
  @Tag("data-plane-20")
  void tasksOfANetworkAreSpreadOverNodesOfBothKinds() {
    cluster.put(Table.SERVICE, service("web", 3));
    cluster.put(Table.NODE, node("engine"), swarmd("s1"), swarmd("s2"));
    cluster.put(Table.TASK, on(running("db", "db", "engine"), "back"));
    cluster.put(Table.TASK, many(3, "web", "back", "ingress")).settle();
    assertThat(nodesOf("web")).containsExactlyInAnyOrder("engine", "s1", "s2");
  }

  @Test
  void aGlobalServiceRunsOnAllOfThem() {
    cluster.put(Table.SERVICE, service("agent", 1));
    cluster.put(Table.NODE, node("engine"), swarmd("s1"));
    Task[] tasks = many(2, "agent", "back");
    cluster.put(Table.TASK, tasks[0].toBuilder().setNodeId("engine").build(), tasks[1].toBuilder().setNodeId("s1").build())
        .settle();
    assertThat(cluster.state().all(Table.TASK)).extracting(task -> task.getStatus().getState())
        .containsOnly(TaskState.ASSIGNED);
  }

  @Test
  @Tag("gossip-31")
  void anEncryptedNetworkStaysOnThoseThatEncrypt() {
    cluster.put(Table.SERVICE, service("web", 2));
    cluster.put(Table.NODE, node("engine"), swarmd("s1"));
    cluster.put(Table.TASK, Arrays.stream(many(2, "web", "secret")).map(NetworkPlacementTest::encrypted).toArray(Task[]::new))
        .settle();
    assertThat(nodesOf("web")).containsExactly("engine");
  }

  private static Task tunnelled(Task task) {
    Task.Builder builder = encrypted(task).toBuilder();
    builder.getNetworksBuilder(0).getNetworkBuilder().getDriverStateBuilder().putOptions("swarmd.encryption", "wireguard");
    return builder.build();
  }

  /** A node whose key is accepted, or rejected for the given reason. */
  private static Node withWireGuard(String id, String refusal) {
    Node.Builder node = swarmd(id).toBuilder();
    node.getDescriptionBuilder().getEngineBuilder().putLabels("swarmd.network.encrypted", "wireguard");
    if (refusal.isEmpty()) {
      node.getTunnelBuilder().setPublicKey(ByteString.copyFromUtf8("key of " + id));
    } else {
      node.getTunnelBuilder().setRefusal(refusal);
    }
    return node.build();
  }

  private void createEncryptedTasks(int count) {
    cluster.put(Table.SERVICE, service("web", count));
    cluster.put(Table.TASK, Arrays.stream(many(count, "web", "secret")).map(NetworkPlacementTest::tunnelled).toArray(Task[]::new))
        .settle();
  }

  @Test
  @Tag("encrypted-networks-5")
  @Tag("encrypted-networks-27")
  void tasksOfAWireGuardNetworkAvoidNodesWithoutIt() {
    cluster.put(Table.NODE, node("engine"), swarmd("without"), withWireGuard("s1", ""), withWireGuard("s2", ""));
    createEncryptedTasks(4);
    assertThat(nodesOf("web")).containsExactlyInAnyOrder("s1", "s2");
  }

  @Test
  @Tag("encrypted-networks-4")
  void aTaskWaitsUntilANodesKeyIsAccepted() {
    cluster.put(Table.NODE, node("engine"), withWireGuard("s1", "its key is all zeros"));
    createEncryptedTasks(1);
    assertThat(cluster.get(Table.TASK, "web-1").getStatus().getErr()).contains("which Docker Engines do not support: ",
        "network secret needs WireGuard, and its key is all zeros: overlay networks not available on 1 node");
    cluster.put(Table.NODE, withWireGuard("s1", "")).settle();
    assertThat(nodesOf("web")).containsExactly("s1");
  }

  /** The placement write fails, as the managers have rejected the key meanwhile. */
  @Test
  void taskIsNotPlacedWhereKeyWasJustRejected() {
    cluster.put(Table.NODE, withWireGuard("s1", ""));
    cluster.put(Table.SERVICE, service("web", 1));
    cluster.put(Table.TASK, tunnelled(many(1, "web", "secret")[0]));
    assertThat(cluster.proposed()).hasSize(1);
    cluster.put(Table.NODE, withWireGuard("s1", "node s2 has the same key")).settle();
    assertThat(nodesOf("web")).containsExactly("");
  }

  private static Task encrypted(Task task) {
    Task.Builder builder = task.toBuilder();
    builder.getNetworksBuilder(0).getNetworkBuilder().getSpecBuilder().getDriverConfigBuilder().putOptions("encrypted", "");
    return builder.build();
  }
}
