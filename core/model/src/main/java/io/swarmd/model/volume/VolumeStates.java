package io.swarmd.model.volume;

import io.swarmd.api.Volume;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads whether a volume is created, and on which nodes it is published. On a node it goes through PENDING_PUBLISH, PUBLISHED,
 * PENDING_NODE_UNPUBLISH and PENDING_UNPUBLISH, and may skip the middle states. Then the node's entry is removed.
 */
public final class VolumeStates {

  private VolumeStates() {}

  /** Whether the CSI plugin has created it. */
  public static boolean isCreated(Volume volume) {
    return !volume.getVolumeInfo().getVolumeId().isEmpty();
  }

  /** The state on a node; empty if the volume has nothing to do with it. */
  public static Optional<VolumePublishStatus> on(String nodeId, Volume volume) {
    return volume.getPublishStatusList().stream().filter(status -> status.getNodeId().equals(nodeId)).findFirst();
  }

  /** Whether the volume is being unpublished from the node. This is irreversible. */
  public static boolean isUnpublishing(VolumePublishStatus status) {
    return status.getState() == State.PENDING_NODE_UNPUBLISH || status.getState() == State.PENDING_UNPUBLISH;
  }

  /** The volume with this state on the state's node. */
  public static Volume with(Volume volume, VolumePublishStatus status) {
    List<VolumePublishStatus> known = volume.getPublishStatusList();
    boolean isKnown = on(status.getNodeId(), volume).isPresent();
    return replace(volume, isKnown
        ? known.stream().map(each -> each.getNodeId().equals(status.getNodeId()) ? status : each)
        : Stream.concat(known.stream(), Stream.of(status)));
  }

  /** The volume without the node's entry. */
  public static Volume without(Volume volume, String nodeId) {
    return replace(volume, volume.getPublishStatusList().stream().filter(status -> !status.getNodeId().equals(nodeId)));
  }

  private static Volume replace(Volume volume, Stream<VolumePublishStatus> statuses) {
    return volume.toBuilder().clearPublishStatus().addAllPublishStatus(statuses.toList()).build();
  }
}
