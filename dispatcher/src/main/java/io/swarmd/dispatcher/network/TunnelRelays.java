package io.swarmd.dispatcher.network;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.node.NodeSite;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Chooses the relays: nodes that forward packets between nodes whose tunnels do not reach each other. These are nodes with the
 * label {@code swarmd.relay=true}, or else managers. There are none while all nodes are in one site and reach each other.
 */
final class TunnelRelays {

  /** A node label. */
  static final String LABEL = KnownLabels.RELAY;

  /** So that two may fail. Every node keeps a connection to each of them. */
  static final int MAX = 3;

  /** The nodes with a tunnel. */
  private final Map<String, NetworkNode> nodes = new HashMap<>();
  private final Map<String, Integer> nodesBySite = new HashMap<>();
  /** How many ready nodes do not reach a node, by its id. */
  private final Map<String, Integer> reports = new HashMap<>();
  /** The ready nodes that some others do not reach. */
  private final Set<String> unreachable = new HashSet<>();
  private final Set<String> publicNodes = new HashSet<>();
  private final TreeSet<String> labelled = new TreeSet<>();
  private final TreeSet<String> managers = new TreeSet<>();
  private Set<String> chosen = Set.of();

  /** @param item of the node, with or without a tunnel */
  void put(Node node, NetworkNode item) {
    remove(node.getId());
    if (!item.hasTunnel()) {
      return;
    }
    nodes.put(node.getId(), item);
    count(item, 1);
    if (NodeSite.isPublic(item.getDataAddress())) {
      publicNodes.add(node.getId());
    }
    if (canForward(item)) {
      if (isLabelled(node)) {
        labelled.add(node.getId());
      }
      if (node.getRole() == NodeRole.MANAGER) {
        managers.add(node.getId());
      }
    }
  }

  void remove(String nodeId) {
    NetworkNode item = nodes.remove(nodeId);
    if (item != null) {
      count(item, -1);
      publicNodes.remove(nodeId);
      labelled.remove(nodeId);
      managers.remove(nodeId);
    }
  }

  /** @param delta 1 for a new node, -1 for a removed one */
  private void count(NetworkNode item, int delta) {
    add(nodesBySite, item.getTunnel().getSite(), delta);
    checkReports(item.getNodeId());
    if (item.getReady()) {
      for (String id : item.getTunnel().getUnreachableNodeIdsList()) {
        add(reports, id, delta);
        checkReports(id);
      }
    }
  }

  private static void add(Map<String, Integer> counts, String key, int delta) {
    counts.merge(key, delta, (before, more) -> before + more == 0 ? null : before + more);
  }

  /** A lost or removed node does not respond either, but needs no relay. */
  private void checkReports(String nodeId) {
    if (reports.containsKey(nodeId) && nodes.containsKey(nodeId) && nodes.get(nodeId).getReady()) {
      unreachable.add(nodeId);
    } else {
      unreachable.remove(nodeId);
    }
  }

  static boolean isLabelled(Node node) {
    return node.getSpec().getAnnotations().getLabelsOrDefault(LABEL, "").equalsIgnoreCase("true");
  }

  /** Whether nodes of all sites can open a connection to it. */
  static boolean canForward(NetworkNode item) {
    return item.getReady() && !item.getTunnel().getOutsideEndpoint().isEmpty();
  }

  /** Whether some nodes may not reach each other directly. */
  boolean areNeeded() {
    return nodesBySite.size() > 1 || !unreachable.isEmpty();
  }

  /** Whether a node with a tunnel has a public data path address. */
  boolean hasPublicNodes() {
    return !publicNodes.isEmpty();
  }

  /** Chooses again after changes. Returns the nodes that became relays or no longer are. */
  Set<String> choose() {
    Set<String> before = chosen;
    chosen = !areNeeded() ? Set.of()
        : (labelled.isEmpty() ? managers : labelled).stream().limit(MAX).collect(Collectors.toSet());
    Set<String> changed = new TreeSet<>(before);
    changed.addAll(chosen);
    changed.removeIf(id -> before.contains(id) && chosen.contains(id));
    return changed;
  }

  /** The node's item, which also shows whether it is a relay. */
  NetworkNode marked(NetworkNode item) {
    return !chosen.contains(item.getNodeId()) || !item.hasTunnel() ? item
        : item.toBuilder().setTunnel(item.getTunnel().toBuilder().setRelay(true)).build();
  }
}
