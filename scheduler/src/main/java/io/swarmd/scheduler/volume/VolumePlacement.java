package io.swarmd.scheduler.volume;

import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.model.volume.DriverName;
import io.swarmd.model.volume.VolumeStates;
import java.util.Optional;

/** Computes the changes to a volume when a task that uses it is placed. Pure functions. */
public final class VolumePlacement {

  private VolumePlacement() {}

  /**
   * The volume with a publish request for the node, unless it has one. Empty if the volume has changed so that the task may no
   * longer use it.
   */
  public static Optional<Volume> on(Node node, Volume volume) {
    if (volume.getPendingDelete() || !VolumeStates.isCreated(volume)
        || volume.getSpec().getAvailability() != VolumeAvailability.ACTIVE) {
      return Optional.empty();
    }
    Optional<VolumePublishStatus> known = VolumeStates.on(node.getId(), volume);
    boolean isElsewhere = volume.getPublishStatusCount() > (known.isPresent() ? 1 : 0);
    if (isElsewhere && volume.getSpec().getAccessMode().getScope() == Scope.SINGLE_NODE) {
      return Optional.empty();
    }
    return known.isEmpty() ? Optional.of(VolumeStates.with(volume, pendingPublish(node, volume)))
        : known.filter(status -> !VolumeStates.isUnpublishing(status)).map(status -> volume);
  }

  /** The driver's name for the node is kept here, as it is needed after the node was removed. */
  private static VolumePublishStatus pendingPublish(Node node, Volume volume) {
    String driver = volume.getSpec().getDriver().getName();
    return VolumePublishStatus.newBuilder().setNodeId(node.getId()).setState(State.PENDING_PUBLISH)
        .setCsiNodeId(node.getDescription().getCsiInfoList().stream()
            .filter(info -> DriverName.isSame(info.getPluginName(), driver)).findFirst().map(NodeCSIInfo::getNodeId).orElse(""))
        .build();
  }
}
