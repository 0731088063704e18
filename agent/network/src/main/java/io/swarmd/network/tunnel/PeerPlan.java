package io.swarmd.network.tunnel;

import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.TunnelEnd;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.NetworkMembers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the peers of this node's WireGuard interface. Those are the nodes that it exchanges encrypted traffic with, and the
 * relays. A relay has all nodes as peers. Pure.
 *
 * @param nodeId this node
 * @param nodes all known nodes by id
 * @param members the ids of the nodes in encrypted networks that this node is in, too
 */
record PeerPlan(String nodeId, Map<String, NetworkNode> nodes, Set<String> members, PublicPeers publicPeers) {

  static final PeerPlan NONE = new PeerPlan("", Map.of(), Set.of(), PublicPeers.NONE);

  static PeerPlan of(String nodeId, ClusterNetworks state, PublicPeers publicPeers) {
    return new PeerPlan(nodeId, state.nodes(), state.networks().values().stream().filter(PeerPlan::isTunnelled)
        .flatMap(network -> members(network, state.nodes().values())).collect(Collectors.toSet()), publicPeers);
  }

  private static boolean isTunnelled(NetworkMembers network) {
    return network.network().map(CarriedNetwork::getNetwork).filter(NetworkTraits::tunnelled).isPresent();
  }

  /** Returns the nodes in a network. All nodes are members of the ingress network, if they have an address there. */
  private static Stream<String> members(NetworkMembers network, Collection<NetworkNode> nodes) {
    boolean ingress = network.network().map(CarriedNetwork::getNetwork).filter(NetworkTraits::ingress).isPresent();
    return ingress ? nodes.stream().filter(node -> node.getIngressAddressesCount() > 0).map(NetworkNode::getNodeId)
        : network.endpoints().values().stream().map(NetworkEndpoint::getNodeId);
  }

  /** Returns this node as the managers describe it to others. */
  NetworkNode own() {
    return nodes.getOrDefault(nodeId, NetworkNode.getDefaultInstance());
  }

  private List<NetworkNode> relays() {
    return nodes.values().stream().filter(node -> node.getTunnel().getRelay()).toList();
  }

  private boolean isNeeded(NetworkNode node) {
    return node.hasTunnel() && !node.getNodeId().equals(nodeId) && (isUsed(node) || publicPeers.contains(node.getNodeId()));
  }

  /** Returns whether traffic depends on the tunnel to a node. Other peers are only being tested, and need no relay. */
  boolean isUsed(NetworkNode node) {
    return own().getTunnel().getRelay() || node.getTunnel().getRelay() || members.contains(node.getNodeId())
        || !isInSameSite(node) || publicPeers.isEncrypted(node.getNodeId());
  }

  private boolean isInSameSite(NetworkNode node) {
    return node.getTunnel().getSite().equals(own().getTunnel().getSite());
  }

  /** Returns the peers by node id; empty if the managers have not admitted this node's key yet. */
  Optional<Map<String, TunnelPeer>> peers() {
    if (nodes.containsKey(nodeId) && !own().hasTunnel()) {
      return Optional.empty();
    }
    Peers peers = new Peers(own(), relays(), publicPeers);
    nodes.values().stream().filter(this::isNeeded).forEach(node -> key(node).ifPresent(key -> peers.add(node, key)));
    return Optional.of(Map.copyOf(peers.byNode));
  }

  /** Returns the addresses of peers that packets reach without leaving the site. */
  Set<IpAddress> neighbours() {
    List<NetworkNode> relays = relays();
    return nodes.values().stream().filter(this::isNeeded).filter(this::isInSameSite)
        .filter(node -> !publicPeers.contains(node.getNodeId()))
        .filter(node -> NodePath.between(own(), node, relays) instanceof NodePath.Direct)
        .flatMap(node -> IpAddress.parse(node.getTunnel().getAddress()).stream()).collect(Collectors.toSet());
  }

  private static Optional<PublicKey> key(NetworkNode node) {
    return Optional.of(node.getTunnel().getPublicKey()).filter(bytes -> bytes.size() == PublicKey.LENGTH).map(PublicKey::new);
  }

  /** Collects the peers of one node. */
  private static final class Peers {

    private static final Pattern ENDPOINT = Pattern.compile("\\[?([^\\[\\]]+)]?:([0-9]{1,5})");
    private static final int MAX_PORT = 65_535;

    private final NetworkNode own;
    private final List<NetworkNode> relays;
    private final PublicPeers publicPeers;
    private final Map<String, TunnelPeer> byNode = new HashMap<>();

    Peers(NetworkNode own, List<NetworkNode> relays, PublicPeers publicPeers) {
      this.own = own;
      this.publicPeers = publicPeers;
      this.relays = relays;
    }

    void add(NetworkNode node, PublicKey key) {
      Set<IpAddress> address = IpAddress.parse(node.getTunnel().getAddress()).stream().collect(Collectors.toSet());
      Optional<InetSocketAddress> endpoint = endpoint(NodePath.endpoint(own.getTunnel(), node.getTunnel()));
      switch (NodePath.between(own, node, relays)) {
        case NodePath.Direct direct -> put(node, new TunnelPeer(key, endpoint, needsKeepAlive(node), address));
        case NodePath.Relayed relayed -> {
          relays.stream().filter(relay -> relay.getNodeId().equals(relayed.relayId()))
              .forEach(relay -> key(relay).ifPresent(its -> put(relay, new TunnelPeer(its, Optional.empty(), false, address))));
          if (endpoint.isPresent() || !mustInitiate(node.getTunnel())) {
            // Without addresses it gets no traffic. Its replies show when the direct path works again.
            put(node, new TunnelPeer(key, endpoint, true, Set.of()));
          }
        }
        case NodePath.Missing missing -> { }
      }
    }

    /** The tests of both ends also open a stateful firewall with a closed port, which must then stay open. */
    private boolean needsKeepAlive(NetworkNode node) {
      return mustInitiate(node.getTunnel()) || publicPeers.isEncrypted(node.getNodeId());
    }

    /** Returns whether the peer cannot initiate, so that this node must keep the connection open. */
    private boolean mustInitiate(TunnelEnd other) {
      return NodePath.endpoint(other, own.getTunnel()).isEmpty();
    }

    /** Adds the settings of a peer. A relay has its own address and those of the nodes behind it. */
    private void put(NetworkNode node, TunnelPeer peer) {
      byNode.merge(node.getNodeId(), peer, (one, other) -> {
        Set<IpAddress> addresses = new HashSet<>(one.addresses());
        addresses.addAll(other.addresses());
        return new TunnelPeer(one.key(), one.endpoint().or(other::endpoint), one.keepAlive() || other.keepAlive(), addresses);
      });
    }

    private static Optional<InetSocketAddress> endpoint(String written) {
      Matcher parts = ENDPOINT.matcher(written);
      return parts.matches() ? IpAddress.parse(parts.group(1)).filter(address -> Integer.parseInt(parts.group(2)) <= MAX_PORT)
          .map(address -> new InetSocketAddress(InetAddress.ofLiteral(address.toString()), Integer.parseInt(parts.group(2))))
          : Optional.empty();
    }
  }
}
