package io.swarmd.volumes;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Topology;
import io.swarmd.api.Volume;
import io.swarmd.model.volume.DriverName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the node whose CSI controller is called. For most plugins any node will do. A plugin that manages only local disks must
 * be called on the node that is to get the volume, or on one in the volume's topology.
 */
final class ControllerNodes {

  private ControllerNodes() {}

  /** Whether managers can call this plugin's controller on the node. */
  static boolean has(Node node, String driver) {
    return node.getDescription().getCsiControllersList().stream().anyMatch(name -> DriverName.isSame(name, driver));
  }

  /** Whether the plugin is on a node that has not reconnected since the leader changed. */
  static boolean isExpected(String driver, StoreView view) {
    return view.all(Table.NODE).stream()
        .anyMatch(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN && has(node, driver));
  }

  /** @param failures how often the step has failed; a retry may use another node */
  static Optional<String> of(VolumeStep step, Volume volume, int failures, StoreView view) {
    List<Topology> topologies = volume.getVolumeInfo().getAccessibleTopologyCount() > 0
        ? volume.getVolumeInfo().getAccessibleTopologyList()
        : volume.getSpec().getAccessibilityRequirements().getRequisiteList();
    List<Node> all = view.all(Table.NODE).stream().filter(node -> has(node, volume.getSpec().getDriver().getName())).toList();
    // Any other node would report a volume it does not have as deleted. So nodes in the topology count, even while down.
    List<Node> inTopology = all.stream().filter(node -> isIn(topologies, node, volume)).toList();
    List<Node> nodes = (inTopology.isEmpty() ? all : inTopology).stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
        .sorted(Comparator.comparing((Node node) -> !step.node().equals(Optional.of(node.getId())))).toList();
    return nodes.isEmpty() ? Optional.empty() : Optional.of(nodes.get(failures % nodes.size()).getId());
  }

  private static boolean isIn(List<Topology> topologies, Node node, Volume volume) {
    return node.getDescription().getCsiInfoList().stream()
        .filter(info -> DriverName.isSame(info.getPluginName(), volume.getSpec().getDriver().getName()))
        .anyMatch(info -> topologies.stream().anyMatch(place ->
            info.getAccessibleTopology().getSegmentsMap().entrySet().containsAll(place.getSegmentsMap().entrySet())));
  }
}
