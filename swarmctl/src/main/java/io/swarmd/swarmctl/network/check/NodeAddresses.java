package io.swarmd.swarmctl.network.check;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.NodeSite;
import java.util.Optional;

/** The addresses at which other nodes reach a node, as the managers know them. */
record NodeAddresses(String name, Node node) {

  private static final int WIREGUARD_PORT = 51_820;

  String id() {
    return node.getId();
  }

  boolean isDown() {
    return node.getStatus().getState() == NodeStatus.State.DOWN;
  }

  /** Whether it can send test packets; every node answers them. */
  boolean canTest() {
    return !isDown() && !isDockerEngine();
  }

  boolean isDockerEngine() {
    return NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE;
  }

  /** The address of the router that the node is behind; empty if managers see it at an address of its own. */
  String site() {
    return NodeSite.of(node);
  }

  private String label(String name) {
    return node.getDescription().getEngine().getLabelsOrDefault(name, "");
  }

  private TunnelReport tunnel() {
    return node.getDescription().getTunnel();
  }

  /** Why the node has no tunnel to others; empty if it has. */
  Optional<String> missingTunnel() {
    if (!node.getDescription().hasTunnel()) {
      String reason = label(NetworkLabels.ENCRYPTS_MISSING);
      return Optional.of(reason.isEmpty() ? "it has no WireGuard" : reason);
    }
    String refusal = node.getTunnel().getRefusal();
    if (!refusal.isEmpty()) {
      return Optional.of(refusal);
    }
    return node.getTunnel().getPublicKey().isEmpty()
        ? Optional.of("the managers have not accepted its key yet") : Optional.empty();
  }

  /** Whether it can forward packets between nodes that do not reach each other. */
  boolean canForward() {
    return !isDown() && missingTunnel().isEmpty() && isReachableFromOutside();
  }

  /** Whether it was chosen to forward them. Without any such node, managers do. */
  boolean isRelay() {
    return node.getSpec().getAnnotations().getLabelsOrDefault(KnownLabels.RELAY, "").equalsIgnoreCase("true");
  }

  boolean isManager() {
    return node.getRole() == NodeRole.MANAGER;
  }

  int tunnelPort() {
    return tunnel().getPort() == 0 ? WIREGUARD_PORT : tunnel().getPort();
  }

  /** Whether nodes of other sites can open a connection to it, unless a firewall blocks it. */
  boolean isReachableFromOutside() {
    return !tunnel().getOutsideEndpoint().isEmpty() || site().isEmpty() && !NodeSite.isPrivate(node.getStatus().getAddr());
  }
}
