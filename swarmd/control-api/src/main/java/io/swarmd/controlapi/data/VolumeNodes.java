package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.UnaskedNode;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Queries nodes for their local volumes. */
@FunctionalInterface
public interface VolumeNodes {
  /** For swarms whose nodes have no local volumes. */
  VolumeNodes NONE = (_, _) -> CompletableFuture.completedFuture(Map.of());

  /** Completes in bounded time, with the responses by node id. A failed node's response contains the reason. */
  CompletableFuture<Map<String, NodeVolumes>> query(List<String> nodeIds, LocalVolumesCall call);

  /** The nodes that may have volumes, by name. A stock Docker Engine reports no executor. */
  static List<Node> withEngines(StoreView view) {
    return view.all(Table.NODE).stream().filter(Node::hasDescription)
        .filter(node -> node.getDescription().getEngine()
            .getLabelsOrDefault(NetworkCarrier.EXECUTOR_LABEL, "docker").equals("docker"))
        .sorted(Comparator.comparing(NodeName::of)).toList();
  }

  /** Why a node cannot be queried; empty if it can. */
  static Optional<UnaskedNode> skipReason(Node node) {
    if (NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE) {
      return Optional.of(skipped(node, "it is a stock Docker Engine", false));
    }
    return node.getStatus().getState() == NodeStatus.State.READY ? Optional.empty()
        : Optional.of(skipped(node, NodeFitness.down(node) ? "it is down" : "it is not connected", true));
  }

  static UnaskedNode skipped(Node node, String reason, boolean away) {
    return UnaskedNode.newBuilder().setNodeId(node.getId()).setNodeName(NodeName.of(node)).setReason(reason)
        .setAway(away).build();
  }
}
