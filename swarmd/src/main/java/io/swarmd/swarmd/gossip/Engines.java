package io.swarmd.swarmd.gossip;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.node.NetworkCarrier;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.Set;

/**
 * The Docker Engines of a cluster that take part in gossip.
 *
 * @param addresses their last known addresses
 */
record Engines(Set<IpAddress> addresses) {

  /**
   * Empty for a node that is not an Engine, or is down. Other programs with the same protocol as Docker's agent may have no
   * overlay networks.
   */
  static Optional<IpAddress> addressOf(Node node) {
    return isEngine(node) ? IpAddress.parse(node.getStatus().getAddr()) : Optional.empty();
  }

  private static boolean isEngine(Node node) {
    return NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE && node.getStatus().getState() != NodeStatus.State.DOWN
        && node.getDescription().getEngine().getPluginsList().stream()
            .anyMatch(plugin -> plugin.getType().equals("Network") && plugin.getName().equals("overlay"));
  }

  /** Whether one of them runs on this machine. */
  boolean hasLocalEngine() {
    return addresses.stream().anyMatch(Engines::isLocal);
  }

  private static boolean isLocal(IpAddress address) {
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getByName(address.toString())) != null;
    } catch (SocketException | UnknownHostException unknown) {
      return false;
    }
  }
}
