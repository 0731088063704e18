package io.swarmd.network.state;

import io.swarmd.api.EncryptionKey;
import io.swarmd.api.Network;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.IngressShare;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.port.PortRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster's networks as of one version, as the managers sent them. Networks that a message does not change remain the same
 * instances, so changes can be found by comparing references.
 *
 * @param nodes by id
 * @param networks by id
 * @param ports the ports published on every node, in ranges that do not overlap
 * @param shares the number of tasks behind a port, by node id
 * @param gossipKeys the keys for gossip with Docker Engines; empty on nodes that take no part in it
 */
public record ClusterNetworks(
    long version,
    Map<String, NetworkNode> nodes,
    Map<String, NetworkMembers> networks,
    Map<PortRange, IngressPort> ports,
    Map<PortRange, Map<String, Integer>> shares,
    List<EncryptionKey> gossipKeys,
    ProxyTable proxy) {

  /** The state before the first message of a manager. */
  public static final ClusterNetworks NOTHING =
      new ClusterNetworks(0, Map.of(), Map.of(), Map.of(), Map.of(), List.of(), ProxyTable.NONE);

  public ClusterNetworks {
    nodes = Map.copyOf(nodes);
    networks = Map.copyOf(networks);
    ports = Map.copyOf(ports);
    shares = Map.copyOf(shares);
    gossipKeys = List.copyOf(gossipKeys);
  }

  /** Returns the members of a network; empty if it is unknown. */
  public NetworkMembers members(String networkId) {
    return networks.getOrDefault(networkId, NetworkMembers.EMPTY);
  }

  public Optional<Network> ingress() {
    return networks.values().stream().flatMap(members -> members.network().stream()).map(CarriedNetwork::getNetwork)
        .filter(NetworkTraits::ingress).findFirst();
  }

  /** Returns whether the node's tasks may get new connections. */
  public boolean isReady(String nodeId) {
    return Optional.ofNullable(nodes.get(nodeId)).filter(NetworkNode::getReady).isPresent();
  }

  /** Returns the state with further nodes. Those that it has stay as they are. */
  public ClusterNetworks with(Map<String, NetworkNode> further) {
    if (nodes.keySet().containsAll(further.keySet())) {
      return this;
    }
    Map<String, NetworkNode> all = new HashMap<>(further);
    all.putAll(nodes);
    return new ClusterNetworks(version, all, networks, ports, shares, gossipKeys, proxy);
  }

  /** Returns the state after a message. */
  public ClusterNetworks after(NetworksMessage message) {
    Changes folding = new Changes(message.getComplete() ? NOTHING : this);
    message.getChangesList().forEach(folding::apply);
    return new ClusterNetworks(message.getVersion(), folding.nodes, folding.networks(), folding.ports, folding.shares(),
        message.getMore() ? gossipKeys : message.getGossipKeysList(),
        (message.getComplete() ? ProxyTable.NONE : proxy).after(folding.ofProxy));
  }

  /** Applies changes one by one. The members of a network are copied only once, at its first change. */
  private static final class Changes {

    private final Map<String, NetworkNode> nodes;
    private final Map<String, NetworkMembers> untouched;
    private final Map<String, MutableMembers> touched = new HashMap<>();
    private final List<NetworkChange> ofProxy = new ArrayList<>();
    private final Map<PortRange, IngressPort> ports;
    private final Map<PortRange, Map<String, Integer>> sharesBefore;
    private final Map<PortRange, Map<String, Integer>> touchedShares = new HashMap<>();

    Changes(ClusterNetworks before) {
      nodes = new HashMap<>(before.nodes);
      untouched = before.networks;
      ports = new HashMap<>(before.ports);
      sharesBefore = before.shares;
    }

    void apply(NetworkChange change) {
      boolean removed = change.getRemoved();
      switch (change.getItemCase()) {
        case NODE -> put(nodes, change.getNode().getNodeId(), change.getNode(), removed);
        case NETWORK -> {
          CarriedNetwork network = change.getNetwork();
          if (removed) {
            touched.put(network.getNetworkId(), new MutableMembers(NetworkMembers.EMPTY));
          } else {
            open(network.getNetworkId()).network = Optional.of(network);
          }
        }
        case ENDPOINT -> put(open(change.getEndpoint().getNetworkId()).endpoints,
            change.getEndpoint().getTaskId(), change.getEndpoint(), removed);
        case SERVICE -> put(open(change.getService().getNetworkId()).services,
            change.getService().getServiceId(), change.getService(), removed);
        case PORT -> put(ports, PortRange.of(change.getPort()), change.getPort(), removed);
        case SHARE -> put(shares(change.getShare()), change.getShare().getNodeId(), change.getShare().getTasks(), removed);
        case DOOR, ROUTE, CERTIFICATE -> ofProxy.add(change);
        case ITEM_NOT_SET -> { } // from a manager of a later version
      }
    }

    private static <K, V> void put(Map<K, V> all, K key, V value, boolean removed) {
      if (removed) {
        all.remove(key);
      } else {
        all.put(key, value);
      }
    }

    private MutableMembers open(String networkId) {
      return touched.computeIfAbsent(
          networkId, id -> new MutableMembers(untouched.getOrDefault(id, NetworkMembers.EMPTY)));
    }

    private Map<String, Integer> shares(IngressShare share) {
      return touchedShares.computeIfAbsent(PortRange.of(share),
          key -> new HashMap<>(sharesBefore.getOrDefault(key, Map.of())));
    }

    Map<PortRange, Map<String, Integer>> shares() {
      Map<PortRange, Map<String, Integer>> all = new HashMap<>(sharesBefore);
      touchedShares.forEach((key, nodes) -> put(all, key, Map.copyOf(nodes), nodes.isEmpty()));
      return all;
    }

    Map<String, NetworkMembers> networks() {
      Map<String, NetworkMembers> all = new HashMap<>(untouched);
      touched.forEach((id, open) -> {
        NetworkMembers members = open.toMembers();
        put(all, id, members, members.isEmpty());
      });
      return all;
    }
  }

  /** The modifiable members of one network. */
  private static final class MutableMembers {

    final Map<String, NetworkEndpoint> endpoints;
    final Map<String, NetworkService> services;
    Optional<CarriedNetwork> network;

    MutableMembers(NetworkMembers before) {
      network = before.network();
      endpoints = new HashMap<>(before.endpoints());
      services = new HashMap<>(before.services());
    }

    NetworkMembers toMembers() {
      return new NetworkMembers(network, Map.copyOf(endpoints), Map.copyOf(services), Set.of());
    }
  }
}
