package io.swarmd.network.tunnel;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.TunnelEnd;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The path between the tunnels of two nodes. Both compute it from the same data, and so agree: WireGuard drops packets that
 * return by another path. Pure.
 */
public sealed interface NodePath {

  /** They send to each other. At least one of them can open the connection. */
  record Direct() implements NodePath {}

  /** A third node forwards their packets, which both reach directly. */
  record Relayed(String relayId) implements NodePath {}

  /** Neither can open a connection to the other, and no relay reaches both. */
  record Missing() implements NodePath {}

  /** @param relays the nodes that forward packets for others */
  static NodePath between(NetworkNode one, NetworkNode other, Collection<NetworkNode> relays) {
    if (isReachable(one, other)) {
      return new Direct();
    }
    String pair = Stream.of(one.getNodeId(), other.getNodeId()).sorted().reduce("", (all, id) -> all + " " + id);
    Optional<NodePath> relayed = relays.stream()
        .filter(relay -> isOther(relay, one) && isOther(relay, other) && relay.getReady())
        .filter(relay -> isReachable(relay, one) && isReachable(relay, other))
        .max(Comparator.comparingLong((NetworkNode relay) -> hash(relay.getNodeId() + pair))
            .thenComparing(NetworkNode::getNodeId))
        .map(relay -> new Relayed(relay.getNodeId()));
    return relayed.orElseGet(() -> isConnectable(one, other) ? new Direct() : new Missing());
  }

  private static boolean isOther(NetworkNode relay, NetworkNode node) {
    return !relay.getNodeId().equals(node.getNodeId());
  }

  private static boolean isReachable(NetworkNode one, NetworkNode other) {
    return isConnectable(one, other)
        && !one.getTunnel().getUnreachableNodeIdsList().contains(other.getNodeId())
        && !other.getTunnel().getUnreachableNodeIdsList().contains(one.getNodeId());
  }

  /** Returns whether one of the two can open a connection to the other. */
  private static boolean isConnectable(NetworkNode one, NetworkNode other) {
    return !endpoint(one.getTunnel(), other.getTunnel()).isEmpty() || !endpoint(other.getTunnel(), one.getTunnel()).isEmpty();
  }

  /** Returns where a node receives packets of another, as ADDRESS:PORT; empty if the other has to wait for its connection. */
  static String endpoint(TunnelEnd from, TunnelEnd to) {
    return from.getSite().equals(to.getSite()) ? to.getInsideEndpoint() : to.getOutsideEndpoint();
  }

  /** Spreads pairs of nodes over the relays. Has to give the same value on all nodes and in all versions. */
  private static long hash(String text) {
    long hash = text.chars().asLongStream().reduce(0xcbf29ce484222325L, (all, letter) -> (all ^ letter) * 0x100000001b3L);
    hash = (hash ^ hash >>> 32) * 0x9e3779b97f4a7c15L;
    return hash ^ hash >>> 29;
  }
}
