package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.dispatcher.network.NeededItems;
import io.swarmd.simulation.check.MessageCount;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The network messages that managers send in a larger cluster. Changes go only to the nodes they concern, and after any faults
 * each node has exactly the state it needs.
 */
@Tag("longer")
class NetworksAtScaleTest {

  private static void run(int nodes, int services, int faults) {
    NetworkedCluster cluster = new NetworkedCluster(5, nodes, services);
    cluster.start();
    assertThat(cluster.messagesAfter(() -> { }, Duration.ofMinutes(2))).as("messages without a change").isEmpty();
    scale(cluster, cluster.service(services - 1), nodes);
    publish(cluster, nodes);
    update(cluster, cluster.service(services - 2));
    loseNode(cluster);
    cluster.injectFaults(faults);
  }

  private static void scale(NetworkedCluster cluster, Service service, int nodes) {
    Set<String> before = cluster.nodesIn(cluster.networksOf(service));
    Map<String, MessageCount> messages = cluster.messagesAfter(() -> cluster.scale(service, 11), Duration.ofMinutes(1));
    assertThat(messages.keySet()).isEqualTo(cluster.nodesIn(cluster.networksOf(service))).hasSizeLessThan(nodes);
    messages.keySet().retainAll(before);
    assertThat(messages.values()).as("a task comes up in a few steps, and its node may be new")
        .allMatch(change -> change.messages() <= 4);
    assertThat(messages.values()).as("the two gossip relays need the whole network that the first Engine joins")
        .filteredOn(change -> change.changes() > 5).hasSizeLessThanOrEqualTo(2);
  }

  /** An additional task behind a published port needs only a small message to nodes outside its networks. */
  private static void publish(NetworkedCluster cluster, int nodes) {
    Service published = cluster.service(0);
    Set<String> members = cluster.nodesIn(cluster.networksOf(published));
    Map<String, MessageCount> messages = cluster.messagesAfter(() -> cluster.scale(published, 11), Duration.ofMinutes(1));
    assertThat(messages).as("every node answers on the port").hasSize(nodes);
    messages.keySet().removeAll(members);
    messages.keySet().removeAll(cluster.nodesIn(cluster.networksOf(published)));
    assertThat(messages.values()).as("its node, the number of tasks there, and on an Engine its endpoint, assigned and serving")
        .allMatch(change -> change.changes() <= 4);
  }

  private static void update(NetworkedCluster cluster, Service service) {
    int tasks = (int) service.getSpec().getReplicated().getReplicas();
    Set<String> before = cluster.nodesIn(cluster.networksOf(service));
    Map<String, MessageCount> messages = cluster.messagesAfter(() -> cluster.replaceTasks(service), Duration.ofMinutes(2));
    Set<String> concerned = new HashSet<>(before);
    concerned.addAll(cluster.nodesIn(cluster.networksOf(service)));
    assertThat(messages.keySet()).isEqualTo(concerned);
    messages.keySet().retainAll(before); // new nodes need the whole network
    assertThat(messages.values()).as("changes are sent in batches")
        .allMatch(change -> change.messages() <= 3 * tasks && change.changes() <= 5 * tasks);
  }

  /**
   * Nodes that shared its networks get a message, and so do all nodes if the lost tasks were behind published ports, because
   * every node answers on these.
   */
  private static void loseNode(NetworkedCluster cluster) {
    Set<String> published = cluster.nodesIn(Set.of("ingress"));
    String lost = cluster.nodesIn(cluster.networksOf(cluster.service(1))).stream()
        .filter(nodeId -> !published.contains(nodeId)).sorted().findFirst().orElseThrow();
    Set<String> networks = cluster.networksOn(lost);
    Set<String> concerned = new HashSet<>(published);
    concerned.addAll(cluster.nodesIn(networks));
    Map<String, MessageCount> messages = cluster.messagesAfter(() -> cluster.lose(lost), Duration.ofMinutes(2));
    concerned.remove(lost);
    assertThat(messages.keySet()).containsAll(concerned);
    concerned.addAll(cluster.nodesIn(networks));
    if (cluster.view().get(Table.NODE, lost).orElseThrow().hasTunnel()) {
      // Tunnel relays know every node with a tunnel.
      concerned.addAll(new NeededItems(cluster.view()).relays());
    }
    assertThat(messages.keySet()).isEqualTo(concerned);
  }

  @Test
  void threeHundredTasksOnThirtyNodes() {
    run(30, 30, 20);
  }

  @Test
  @Tag("soak")
  @Tag("data-plane-19")
  void twoThousandTasksOnTwoHundredNodes() {
    run(200, 200, 60);
  }
}
