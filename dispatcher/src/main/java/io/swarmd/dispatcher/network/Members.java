package io.swarmd.dispatcher.network;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The tasks in networks and their nodes. New values are compared with the earlier ones, and only differences are published. */
final class Members {

  private final Topics topics;
  private final PublishedPorts published;
  private final Map<String, AttachedTask> tasks = new HashMap<>();
  private final Map<String, NetworkNode> nodes = new HashMap<>();
  private final Map<String, Integer> servingByService = new HashMap<>();
  private boolean tunnelsPublished;

  Members(Topics topics, PublishedPorts published) {
    this.topics = topics;
    this.published = published;
  }

  Set<String> taskIds() {
    return Set.copyOf(tasks.keySet());
  }

  boolean knows(String taskId) {
    return tasks.containsKey(taskId);
  }

  Set<String> nodeIds() {
    return Set.copyOf(nodes.keySet());
  }

  /** @param now empty if the task no longer uses any network */
  void task(String id, Optional<AttachedTask> now) {
    Optional<AttachedTask> before =
        Optional.ofNullable(now.isPresent() ? tasks.put(id, now.get()) : tasks.remove(id));
    if (now.equals(before)) {
      return;
    }
    boolean endsOutage = now.filter(task -> task.serving() && !servingByService.containsKey(task.serviceId())).isPresent();
    boolean urgent = endsOutage
        || (before.filter(this::receivesConnections).isPresent() && now.filter(this::receivesConnections).isEmpty());
    now.ifPresent(task -> countServing(task, 1));
    before.ifPresent(task -> countServing(task, -1));
    now.ifPresent(task -> {
      task.endpoints().forEach(endpoint -> publish(endpoint.getNetworkId(), item(endpoint), urgent));
      task.own().stream().filter(endpoint -> topics.network(endpoint.getNetworkId()).isPresent()).forEach(endpoint -> {
        topics.publish(topics.own(task.nodeId()), item(endpoint), urgent);
        if (isForEngines(endpoint)) {
          topics.publish(topics.ingressTasks(), item(endpoint), urgent);
        }
      });
      topics.use().join(task.nodeId(), task.networkIds()).forEach(networkId -> entered(task.nodeId(), networkId));
      published.addTasks(task, 1);
    });
    before.ifPresent(task -> {
      without(task.endpoints(), now.map(AttachedTask::endpoints))
          .forEach(networkId -> publish(networkId, Removals.endpoint(networkId, id), urgent));
      boolean stayed = now.filter(latter -> latter.nodeId().equals(task.nodeId())).isPresent();
      without(task.own(), now.filter(latter -> stayed).map(AttachedTask::own))
          .forEach(networkId -> topics.publish(topics.own(task.nodeId()), Removals.endpoint(networkId, id), urgent));
      without(task.own(), now.map(latter -> latter.own().stream().filter(Members::isForEngines).toList()))
          .forEach(networkId -> topics.publish(topics.ingressTasks(), Removals.endpoint(networkId, id), urgent));
      topics.use().leave(task.nodeId(), task.networkIds()).forEach(networkId -> left(task.nodeId(), networkId));
      published.addTasks(task, -1);
      if (!nodes.containsKey(task.nodeId())) {
        topics.forget(task.nodeId());
      }
    });
    if (urgent) {
      published.markUrgent();
    }
    // Clients already see the task running, and in Docker its own node would list and use it by now.
    if (before.filter(AttachedTask::serving).isEmpty()) {
      now.filter(AttachedTask::serving).ifPresent(task -> topics.pendingChanges().urgentFor(task.nodeId()));
    }
  }

  private void countServing(AttachedTask task, int more) {
    if (task.serving()) {
      servingByService.merge(task.serviceId(), more, (count, added) -> count + added == 0 ? null : count + added);
    }
  }

  private static boolean isForEngines(NetworkEndpoint inIngress) {
    return inIngress.getIngressPortsCount() > 0;
  }

  /** The networks of the earlier endpoints that are not among the new ones. */
  private static List<String> without(List<NetworkEndpoint> before, Optional<List<NetworkEndpoint>> now) {
    return before.stream().map(NetworkEndpoint::getNetworkId).filter(networkId -> now.stream().flatMap(List::stream)
        .noneMatch(endpoint -> endpoint.getNetworkId().equals(networkId))).toList();
  }

  /** Whether the node is a Docker Engine. Unknown nodes count as one, because they have no labels that say otherwise. */
  boolean isEngine(String nodeId) {
    return Optional.ofNullable(nodes.get(nodeId)).map(NetworkNode::getEngine).orElse(true);
  }

  /** Whether other nodes may be sending new connections to the task. */
  private boolean receivesConnections(AttachedTask task) {
    return task.serving()
        && Optional.ofNullable(nodes.get(task.nodeId())).filter(node -> node.getReady() || node.getSilent()).isPresent();
  }

  private void entered(String nodeId, String networkId) {
    Optional.ofNullable(nodes.get(nodeId)).ifPresent(node -> publish(networkId, item(node), false));
    topics.topicsChanged(nodeId);
  }

  private void left(String nodeId, String networkId) {
    publish(networkId, Removals.node(nodeId), false);
    topics.topicsChanged(nodeId);
  }

  /** @param now empty if the node was removed */
  void node(String id, Optional<NetworkNode> now) {
    Optional<NetworkNode> before = Optional.ofNullable(now.isPresent() ? nodes.put(id, now.get()) : nodes.remove(id));
    if (now.equals(before)) {
      return;
    }
    boolean urgent = before.filter(NetworkNode::getReady).isPresent() && now.filter(NetworkNode::getReady).isEmpty()
        || !tunnelKey(before).isEmpty() && !tunnelKey(before).equals(tunnelKey(now));
    NetworkChange change = now.map(Members::item).orElseGet(() -> Removals.node(id));
    topics.use().of(id).forEach(networkId -> publish(networkId, change, urgent));
    topics.publish(topics.ingressNodes(), now.filter(Members::isEntry).isPresent() ? change : Removals.node(id), urgent);
    if (tunnelsPublished && (hasTunnel(before) || hasTunnel(now))) {
      publishTunnel(id, now, urgent);
    }
    if (now.isEmpty()) {
      topics.forget(id);
    }
  }

  private static boolean hasTunnel(Optional<NetworkNode> node) {
    return node.filter(NetworkNode::hasTunnel).isPresent();
  }

  private static ByteString tunnelKey(Optional<NetworkNode> node) {
    return node.map(item -> item.getTunnel().getPublicKey()).orElse(ByteString.EMPTY);
  }

  /**
   * Sets whether nodes need items for their tunnels besides those of their networks: relays need all nodes, all nodes need the
   * relays, and each node needs itself. Both ends of a tunnel decide by the same items how they reach each other.
   */
  void publishTunnels(boolean now) {
    if (now != tunnelsPublished) {
      tunnelsPublished = now;
      nodes.values().stream().filter(NetworkNode::hasTunnel)
          .forEach(node -> publishTunnel(node.getNodeId(), now ? Optional.of(node) : Optional.empty(), false));
    }
  }

  /** Sets whether all nodes with a tunnel know each other, so that they test their tunnels before tasks need them. */
  void shareTunnels(boolean now) {
    if (topics.shareTunnels(now)) {
      nodes.values().stream().filter(NetworkNode::hasTunnel).forEach(node -> topics.topicsChanged(node.getNodeId()));
    }
  }

  /** @param node empty if its item is not needed any more */
  private void publishTunnel(String id, Optional<NetworkNode> node, boolean urgent) {
    NetworkChange removal = Removals.node(id);
    NetworkChange change = node.filter(NetworkNode::hasTunnel).map(Members::item).orElse(removal);
    topics.publish(topics.own(id), change, urgent);
    topics.publish(topics.tunnels(), change, urgent);
    boolean relay = node.filter(item -> item.getTunnel().getRelay()).isPresent();
    topics.publish(topics.tunnelRelays(), relay ? change : removal, urgent);
    topics.topicsChanged(id);
  }

  /** Whether published ports can be reached through this node. */
  private static boolean isEntry(NetworkNode node) {
    return !node.getDataAddress().isEmpty() && node.getIngressAddressesCount() > 0;
  }

  private void publish(String networkId, NetworkChange change, boolean urgent) {
    topics.network(networkId).ifPresent(topic -> topics.publish(topic, change, urgent));
  }

  private static NetworkChange item(NetworkEndpoint endpoint) {
    return NetworkChange.newBuilder().setEndpoint(endpoint).build();
  }

  private static NetworkChange item(NetworkNode node) {
    return NetworkChange.newBuilder().setNode(node).build();
  }
}
