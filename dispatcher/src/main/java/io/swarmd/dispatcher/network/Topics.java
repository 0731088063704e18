package io.swarmd.dispatcher.network;

import io.swarmd.api.EncryptionKey;
import io.swarmd.api.v1.NetworkChange;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** All topics, the topics that each node needs, and the changes that were not sent yet. */
final class Topics {

  /** A pseudo network of a proxy, so that its node gets {@link #proxy} while it runs one. */
  static final String PROXY = "door/";

  private final Map<String, Topic> networks = new HashMap<>();
  /** The items that are sent to one node only: its tasks behind published ports, and itself. */
  private final Map<String, Topic> own = new HashMap<>();
  private final Topic ports = new Topic(Optional.empty(), this::nextNumber);
  private final Topic ingressNodes = new Topic(Optional.empty(), this::nextNumber);
  private final Topic ingressTasks = new Topic(Optional.empty(), this::nextNumber);
  private final Topic proxy = new Topic(Optional.empty(), this::nextNumber);
  private final Topic tunnels = new Topic(Optional.empty(), this::nextNumber);
  private final Topic tunnelRelays = new Topic(Optional.empty(), this::nextNumber);
  /** The overlay networks that contain Docker Engines. */
  private final Set<String> engineNetworks = new TreeSet<>();
  private Set<String> gossipRelays = Set.of();
  private List<EncryptionKey> keys = List.of();
  private final NetworkUse use = new NetworkUse();
  private final PendingChanges pendingChanges = new PendingChanges();
  private Optional<String> ingressId = Optional.empty();
  private boolean tunnelsShared;
  private long number;

  private long nextNumber() {
    return ++number;
  }

  /** The number of the last change of any topic. */
  long number() {
    return number;
  }

  NetworkUse use() {
    return use;
  }

  PendingChanges pendingChanges() {
    return pendingChanges;
  }

  /** The published ports, sent to every node. */
  Topic ports() {
    return ports;
  }

  /**
   * The nodes through which published ports are reached. Sent to nodes with tasks behind such a port, which answer through them.
   */
  Topic ingressNodes() {
    return ingressNodes;
  }

  /** The tasks behind published ports on nodes that run swarmd. Sent to the nodes that inform Docker Engines. */
  Topic ingressTasks() {
    return ingressTasks;
  }

  /** Routes and their keys. */
  Topic proxy() {
    return proxy;
  }

  /** All nodes with a tunnel, sent to those that forward packets between them. Empty while there is no need for that. */
  Topic tunnels() {
    return tunnels;
  }

  /** Sets whether {@link #tunnels} is sent to all of those nodes instead. Returns whether that has changed. */
  boolean shareTunnels(boolean now) {
    boolean changed = now != tunnelsShared;
    tunnelsShared = now;
    return changed;
  }

  /** The nodes that forward packets, sent to all nodes with a tunnel. */
  Topic tunnelRelays() {
    return tunnelRelays;
  }

  /** Sets the nodes that inform Docker Engines in addition to the managers. */
  void gossipRelays(Set<String> now) {
    Set<String> changed = new TreeSet<>(gossipRelays);
    changed.addAll(now);
    changed.removeIf(id -> gossipRelays.contains(id) && now.contains(id));
    gossipRelays = new TreeSet<>(now); // in an order that is the same in each run
    changed.forEach(this::topicsChanged);
  }

  /** @param now the gossip keys of the Docker Engines */
  void keys(List<EncryptionKey> now) {
    if (!keys.equals(now)) {
      keys = now;
      gossipRelays.forEach(this::topicsChanged);
    }
  }

  /** The gossip keys, for nodes that inform Docker Engines; empty for others. */
  List<EncryptionKey> keysFor(String nodeId) {
    return gossipRelays.contains(nodeId) && !engineNetworks.isEmpty() ? keys : List.of();
  }

  /** Records whether an overlay network contains Docker Engines. */
  void engineNetworks(String networkId, boolean used) {
    if (used ? engineNetworks.add(networkId) : engineNetworks.remove(networkId)) {
      topicsChanged(NetworkFeed.ENGINES);
      gossipRelays.forEach(this::topicsChanged);
    }
  }

  /** A node's own tasks behind published ports and, if its tunnel may need that, the node itself. Sent to this node only. */
  Topic own(String nodeId) {
    return own.computeIfAbsent(nodeId, id -> new Topic(Optional.empty(), this::nextNumber));
  }

  /** Forgets a removed node, unless some of its tasks are left. */
  void forget(String nodeId) {
    own.computeIfPresent(nodeId, (id, topic) -> topic.isEmpty() ? null : topic);
  }

  /** The topic of an overlay network, if it exists. */
  Optional<Topic> network(String id) {
    return Optional.ofNullable(networks.get(id));
  }

  /** The topic of an overlay network, created if necessary. */
  Topic open(String networkId) {
    return networks.computeIfAbsent(networkId, id -> new Topic(Optional.of(id), this::nextNumber));
  }

  /** Removes a network. */
  void close(String networkId) {
    network(networkId).ifPresent(topic -> pendingChanges.changed(topic, false));
    networks.remove(networkId);
    Stream.concat(own.values().stream(), Stream.of(ingressTasks)).forEach(topic -> topic.items().all().stream()
        .filter(item -> item.getEndpoint().getNetworkId().equals(networkId)).map(Removals::of).toList()
        .forEach(topic.items()::remove));
  }

  /** The ingress network, which is sent to every node. */
  Optional<String> ingressId() {
    return ingressId;
  }

  void ingress(Optional<String> networkId) {
    ingressId = networkId;
    pendingChanges.changed(ports, false);
  }

  /** All topics that a node needs. */
  Set<Topic> of(String nodeId) {
    Set<Topic> topics = new LinkedHashSet<>();
    boolean engines = nodeId.equals(NetworkFeed.ENGINES);
    if (engines || gossipRelays.contains(nodeId)) {
      engineNetworks.forEach(id -> network(id).ifPresent(topics::add));
      ingressId.filter(engineNetworks::contains).ifPresent(id -> topics.addAll(List.of(ingressNodes, ingressTasks)));
    }
    if (engines) {
      return topics;
    }
    topics.add(ports);
    ingressId.flatMap(this::network).ifPresent(topics::add);
    for (String id : use.of(nodeId)) {
      network(id).ifPresent(topics::add);
      if (ingressId.equals(Optional.of(id))) {
        topics.add(ingressNodes);
      } else if (id.equals(PROXY)) {
        topics.add(proxy);
      }
    }
    NetworkChange node = Removals.node(nodeId);
    if (tunnels.contains(node)) {
      topics.add(tunnelRelays);
    }
    if (tunnelRelays.contains(node) || (tunnelsShared && tunnels.contains(node))) {
      topics.add(tunnels);
    }
    // The last one, so that the messages of many nodes begin alike and are encoded only once.
    topics.add(own(nodeId));
    return topics;
  }

  /** Adds, updates or removes an item. */
  void publish(Topic topic, NetworkChange change, boolean urgent) {
    ChangeLog log = change.hasNode() ? topic.nodes() : topic.items();
    if (change.getRemoved() ? log.remove(change) : log.put(change)) {
      pendingChanges.changed(topic, urgent);
    }
  }

  /** Records that the node needs other topics than before. */
  void topicsChanged(String nodeId) {
    pendingChanges.topicsChanged(nodeId);
  }
}
