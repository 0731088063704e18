package io.swarmd.dispatcher.network;

import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.DataPathPort;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Updates the topics with the changes of the store. The items of an object depend only on the object itself and are compared with
 * the earlier ones. So the cost is that of the changed objects, and most changes affect no item.
 */
final class TopicUpdater {

  private final Topics topics = new Topics();
  private final PublishedPorts publishedPorts = new PublishedPorts();
  private final Members members = new Members(topics, publishedPorts);
  private final Balancers balancers = new Balancers();
  private final GossipRelays gossipRelays = new GossipRelays(topics);
  private final TunnelRelays tunnelRelays = new TunnelRelays();
  private final PublishedServices publishedServices = new PublishedServices(topics, publishedPorts);
  private final ProxyItems proxyItems = new ProxyItems(topics);
  private final HeldTasks heldTasks = new HeldTasks();
  /** The overlay networks. */
  private final Map<String, Network> networks = new HashMap<>();

  /** By service id; only of services with blue-green updates. */
  private final Map<String, TaskSets> taskSets = new HashMap<>();
  private int dataPort = DataPathPort.DEFAULT;
  private long version;

  TopicUpdater(StoreView start) {
    replace(start);
  }

  Topics topics() {
    return topics;
  }

  /** The version of the store that the topics reflect. */
  long version() {
    return version;
  }

  /** The topics reflect this later state, too, as nothing in between concerns them. */
  void advance(StoreView later) {
    version = later.version();
  }

  void apply(ChangeSet changes) {
    StoreView view = changes.after();
    advance(view);
    List<Task> affectedByGate = heldTasks.apply(changes.changes(), view);
    for (Change<?> change : changes.changes()) {
      if (change instanceof Change.Deleted<?>) {
        remove(change.table(), change.id(), view);
      } else {
        update(change.object(), view);
      }
    }
    affectedByGate.forEach(task -> update(task, view));
    proxyItems.apply(changes.changes(), view);
    publishRest(view);
  }

  /** Publishes what depends on several objects. */
  private void publishRest(StoreView view) {
    tunnelRelays.choose().forEach(id -> view.get(Table.NODE, id).ifPresent(node -> update(node, view)));
    boolean toPorts = topics.ingressId().map(networks::get).filter(NetworkTraits::tunnelled).isPresent();
    members.publishTunnels(toPorts || tunnelRelays.areNeeded() || tunnelRelays.hasPublicNodes());
    members.shareTunnels(tunnelRelays.hasPublicNodes());
    publishedPorts.publishChanges(topics);
  }

  /** Sets the data addresses that Docker Engines announce, by their addresses in a network. */
  void dataAddresses(String networkId, Map<IpAddress, IpAddress> places, StoreView view) {
    balancers.dataAddresses(networkId, places).forEach(id -> view.get(Table.NODE, id).ifPresent(node -> update(node, view)));
  }

  /** Replaces the state after changes were missed. Items that are the same are not sent again. */
  void replace(StoreView view) {
    advance(view);
    heldTasks.replace(view);
    removeMissing(Table.TASK, members.taskIds(), view);
    removeMissing(Table.SERVICE, publishedServices.serviceIds(), view);
    removeMissing(Table.NODE, members.nodeIds(), view);
    removeMissing(Table.NETWORK, List.copyOf(networks.keySet()), view);
    view.all(Table.NETWORK).stream().filter(NetworkKind::isOverlay).forEach(this::open);
    findIngress(view);
    Stream.of(Table.CLUSTER, Table.NODE, Table.SERVICE, Table.TASK)
        .forEach(table -> view.all(table).forEach(object -> update(object, view)));
    proxyItems.replace(view);
    publishRest(view);
  }

  private void removeMissing(Table<?> table, Collection<String> known, StoreView view) {
    // The order of these sets changes with each start of the JVM, and a simulation must run alike every time.
    known.stream().filter(id -> view.get(table, id).isEmpty()).sorted().forEach(id -> remove(table, id, view));
  }

  private void update(Message object, StoreView view) {
    switch (object) {
      case Task task -> members.task(task.getId(), AttachedTask.of(task, description(task.getNodeId(), view),
          taskSets.getOrDefault(task.getServiceId(), TaskSets.ONE), heldTasks.isHeld(task)));
      case Service service -> {
        publishedServices.put(service);
        taskSets(service.getId(), TaskSets.of(service), view);
      }
      case Node node -> {
        NetworkNode item = balancers.withDataAddress(NodeItem.of(node, topics.ingressId()));
        tunnelRelays.put(node, item);
        node(node.getId(), Optional.of(tunnelRelays.marked(item)), EngineItems.balancers(node), view);
        gossipRelays.put(node.getId(), GossipRelays.isSuitable(node, item));
      }
      case Network network when NetworkKind.isOverlay(network) -> put(network, view);
      case Cluster cluster -> {
        dataPort(cluster.getVXLANUDPPort());
        topics.keys(cluster.getNetworkBootstrapKeysList());
      }
      default -> { }
    }
  }

  /**
   * Updates a node. Its tasks are updated, too, if it has become a Docker Engine or no longer is one. Tasks that have not been
   * added yet are skipped, because their networks may not exist yet.
   */
  private void node(String id, Optional<NetworkNode> item, List<NetworkEndpoint> sendingFrom, StoreView view) {
    boolean engine = members.isEngine(id);
    members.node(id, item);
    balancers.put(id, sendingFrom);
    if (engine != members.isEngine(id)) {
      view.find(Index.TASK_BY_NODE, id).stream().filter(task -> members.knows(task.getId()))
          .forEach(task -> update(task, view));
    }
  }

  /** A promotion changes all tasks of the service before any stream is flushed, so each node gets it as one change. */
  private void taskSets(String serviceId, TaskSets now, StoreView view) {
    TaskSets before = now.equals(TaskSets.ONE) ? taskSets.remove(serviceId) : taskSets.put(serviceId, now);
    if (!now.equals(Objects.requireNonNullElse(before, TaskSets.ONE))) {
      view.find(Index.TASK_BY_SERVICE, serviceId).stream().filter(task -> members.knows(task.getId()))
          .forEach(task -> update(task, view));
    }
  }

  private NodeDescription description(String nodeId, StoreView view) {
    return view.get(Table.NODE, nodeId).map(Node::getDescription).orElse(NodeDescription.getDefaultInstance());
  }

  private void remove(Table<?> table, String id, StoreView view) {
    if (table == Table.TASK) {
      members.task(id, Optional.empty());
    } else if (table == Table.SERVICE) {
      publishedServices.remove(id);
      taskSets.remove(id);
    } else if (table == Table.NODE) {
      node(id, Optional.empty(), List.of(), view);
      gossipRelays.put(id, false);
      tunnelRelays.remove(id);
    } else if (table == Table.NETWORK && networks.remove(id) != null) {
      topics.close(id);
      findIngress(view);
    }
  }

  private void put(Network network, StoreView view) {
    open(network);
    findIngress(view);
  }

  private void open(Network network) {
    networks.put(network.getId(), network);
    topics.publish(topics.open(network.getId()), item(network), false);
  }

  private NetworkChange item(Network network) {
    return NetworkChange.newBuilder().setNetwork(CarriedNetwork.newBuilder()
        .setNetworkId(network.getId()).setNetwork(network).setDataPort(dataPort)).build();
  }

  /** Finds the ingress network. When it changes, all nodes are updated, because their items contain their addresses in it. */
  private void findIngress(StoreView view) {
    Optional<String> found =
        networks.values().stream().filter(NetworkTraits::ingress).map(Network::getId).sorted().findFirst();
    if (!found.equals(topics.ingressId())) {
      topics.ingress(found);
      view.all(Table.NODE).forEach(node -> update(node, view));
    }
  }

  private void dataPort(int given) {
    int port = DataPathPort.of(given);
    if (port != dataPort) {
      dataPort = port;
      List.copyOf(networks.values()).forEach(this::open);
    }
  }

  /**
   * The addresses from which Docker Engines forward connections to tasks, one for each network of an Engine. They also show which
   * networks Engines are in.
   */
  private final class Balancers {

    private final Map<String, List<NetworkEndpoint>> byNode = new HashMap<>();
    /** The Engines in each network. */
    private final Map<String, Set<String>> byNetwork = new HashMap<>();
    private final Map<String, IpAddress> dataAddressByNode = new HashMap<>();

    /** @param now the addresses of one node; empty unless it is an Engine */
    void put(String nodeId, List<NetworkEndpoint> now) {
      List<NetworkEndpoint> before =
          Optional.ofNullable(now.isEmpty() ? byNode.remove(nodeId) : byNode.put(nodeId, now)).orElse(List.of());
      if (now.isEmpty()) {
        dataAddressByNode.remove(nodeId);
      }
      if (now.equals(before)) {
        return;
      }
      Set<String> left = new LinkedHashSet<>(before.stream().map(NetworkEndpoint::getNetworkId).toList());
      for (NetworkEndpoint endpoint : now) {
        left.remove(endpoint.getNetworkId());
        byNetwork.computeIfAbsent(endpoint.getNetworkId(), any -> new HashSet<>()).add(nodeId);
        publish(endpoint.getNetworkId(), NetworkChange.newBuilder().setEndpoint(endpoint).build());
        topics.engineNetworks(endpoint.getNetworkId(), true);
      }
      for (String networkId : left) {
        byNetwork.get(networkId).remove(nodeId);
        publish(networkId, Removals.endpoint(networkId, nodeId));
        if (byNetwork.remove(networkId, Set.of())) {
          topics.engineNetworks(networkId, false);
        }
      }
    }

    /**
     * Sets the data addresses that Engines announce.
     *
     * @param places data addresses by an address in the network
     * @return the nodes whose data address has changed
     */
    List<String> dataAddresses(String networkId, Map<IpAddress, IpAddress> places) {
      return byNetwork.getOrDefault(networkId, Set.of()).stream().filter(nodeId -> byNode.get(nodeId).stream()
          .filter(endpoint -> endpoint.getNetworkId().equals(networkId))
          .flatMap(endpoint -> Subnet.parseAddress(endpoint.getAddresses(0)).stream())
          .map(places::get).filter(Objects::nonNull)
          .anyMatch(place -> !place.equals(dataAddressByNode.put(nodeId, place)))).toList();
    }

    /** The node with its real data address: that of an Engine may differ from the one that managers know. */
    NetworkNode withDataAddress(NetworkNode node) {
      IpAddress place = node.getEngine() ? dataAddressByNode.get(node.getNodeId()) : null;
      return place == null ? node : node.toBuilder().setDataAddress(place.toString()).build();
    }

    /** Publishes a change, except in the ingress network, where the addresses are part of the node's item. */
    private void publish(String networkId, NetworkChange change) {
      topics.network(networkId).filter(topic -> !topics.ingressId().equals(Optional.of(networkId)))
          .ifPresent(topic -> topics.publish(topic, change, false));
    }
  }

  /**
   * Chooses the nodes that inform Docker Engines about the members of their networks while no manager runs. Two are enough, so
   * that one may fail. More would slow Engines down, which wait for each of them when they join a network.
   */
  static final class GossipRelays {

    private static final int MAX_RELAYS = 2;

    private final Topics topics;
    private final TreeSet<String> candidates = new TreeSet<>();

    GossipRelays(Topics topics) {
      this.topics = topics;
    }

    /** Whether a node can be chosen. Managers are not needed here, because they inform the Engines in any case. */
    static boolean isSuitable(Node node, NetworkNode item) {
      return item.getReady() && !item.getEngine() && node.getRole() == NodeRole.WORKER;
    }

    void put(String id, boolean fits) {
      if (fits ? candidates.add(id) : candidates.remove(id)) {
        topics.gossipRelays(candidates.stream().limit(MAX_RELAYS).collect(Collectors.toSet()));
      }
    }
  }
}
