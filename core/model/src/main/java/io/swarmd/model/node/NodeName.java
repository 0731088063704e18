package io.swarmd.model.node;

import io.swarmd.api.Node;
import java.util.Optional;

/** The name of a node in logs and messages: its host name. */
public final class NodeName {

  private NodeName() {}

  /** The id is used for a node that never reported its host name. */
  public static String of(Node node) {
    String hostname = node.getDescription().getHostname();
    return hostname.isEmpty() ? node.getId() : hostname;
  }

  /** @param id used for a node that is gone */
  public static String of(Optional<Node> node, String id) {
    return node.map(NodeName::of).orElse(id);
  }
}
