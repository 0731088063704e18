package io.swarmd.volumes;

import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.volume.DriverName;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.model.volume.VolumeStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Computes the changes to a volume that need no CSI call. Pure functions. */
final class PublishStatusRules {

  private PublishStatusRules() {}

  /** The nodes that have the volume, or are about to get it, although no task there uses it. */
  static List<String> unusedOn(Volume volume, StoreView view) {
    return volume.getPublishStatusList().stream()
        .filter(status -> !VolumeStates.isUnpublishing(status) && !VolumeStep.shouldDetach(status, view))
        .map(VolumePublishStatus::getNodeId).filter(node -> !isUsed(volume.getId(), node, view)).toList();
  }

  /** A task that a manager rejected uses its volumes until its node reports its end: Docker Engines would not wait. */
  private static boolean isUsed(String volumeId, String nodeId, StoreView view) {
    return view.find(Index.TASK_BY_VOLUME, volumeId).stream().anyMatch(task ->
        task.getNodeId().equals(nodeId) && (TaskStates.onAgent(task) || TaskStates.unconfirmed(task)));
  }

  /**
   * Whether a terminated task's replacement may be placed on the same node. If so the volume should stay: attaching can take a
   * minute.
   */
  static boolean isExpectedBack(Volume volume, String nodeId, StoreView view) {
    boolean takesTasks = volume.getSpec().getAvailability() == VolumeAvailability.ACTIVE && view.get(Table.NODE, nodeId)
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY
            && node.getSpec().getAvailability() == Availability.ACTIVE).isPresent();
    return takesTasks && view.find(Index.TASK_BY_VOLUME, volume.getId()).stream()
        .filter(task -> task.getNodeId().equals(nodeId))
        .anyMatch(ended -> TaskStates.failed(ended) || TaskStates.completed(ended) || isReplacedSoon(ended, volume, view));
  }

  private static boolean isReplacedSoon(Task ended, Volume volume, StoreView view) {
    return view.find(Index.TASK_BY_SERVICE, ended.getServiceId()).stream()
        .anyMatch(task -> TaskStates.unassigned(task) && TaskStates.wanted(task)
            && RequestedVolume.of(task.getSpec()).stream().anyMatch(mount -> mount.wanted().includes(volume.getSpec())));
  }

  /** Unpublishes the volume from the node, which unmounts it first. Fails if a new task uses it by then. */
  static Unit free(String volumeId, String nodeId) {
    return Unit.of(volumeId,
        new Unit.Require("no task on the node uses the volume", head -> !isUsed(volumeId, nodeId, head)),
        new Unit.Edit<>(Table.VOLUME, volumeId, now -> Optional.of(VolumeStates.on(nodeId, now)
            .filter(status -> !VolumeStates.isUnpublishing(status))
            .map(status -> VolumeStates.with(now, status.toBuilder().clearMessage().setState(
                status.getState() == State.PUBLISHED ? State.PENDING_NODE_UNPUBLISH : State.PENDING_UNPUBLISH).build()))
            .orElse(now))));
  }

  /** Adds what is known of the volume's nodes. Returns the same object if nothing changes. */
  static Volume withNodeInfo(Volume volume, StoreView view) {
    List<VolumePublishStatus> noted =
        volume.getPublishStatusList().stream().map(status -> withNodeInfo(status, volume, view)).toList();
    return noted.equals(volume.getPublishStatusList()) ? volume
        : volume.toBuilder().clearPublishStatus().addAllPublishStatus(noted).build();
  }

  private static VolumePublishStatus withNodeInfo(VolumePublishStatus status, Volume volume, StoreView view) {
    Optional<Node> node = view.get(Table.NODE, status.getNodeId());
    VolumePublishStatus.Builder noted = status.toBuilder();
    if (status.getCsiNodeId().isEmpty()) {
      // Another manager's software has attached it.
      noted.setCsiNodeId(node.flatMap(there -> nameOf(there, volume)).orElse(""));
    }
    if (status.getState() == State.PENDING_NODE_UNPUBLISH) {
      noted.setMessage(node.map(there -> whyMounted(there, status.getMessage())).orElse(""));
    }
    return noted.build();
  }

  /** @param known what the node has reported, or what this method returned before */
  private static String whyMounted(Node node, String known) {
    String down = "node " + NodeName.of(node) + " is down and cannot unmount it: start the node, or remove it from the swarm";
    return node.getStatus().getState() == NodeStatus.State.DOWN ? down : known.equals(down) ? "" : known;
  }

  private static Optional<String> nameOf(Node node, Volume volume) {
    return drivers(node, volume).map(NodeCSIInfo::getNodeId).findFirst();
  }

  private static Stream<NodeCSIInfo> drivers(Node node, Volume volume) {
    return node.getDescription().getCsiInfoList().stream()
        .filter(info -> DriverName.isSame(info.getPluginName(), volume.getSpec().getDriver().getName()));
  }
}
