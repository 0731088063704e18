package io.swarmd.model.volume;

import io.swarmd.api.Volume;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.model.text.VisibleText;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the state of a cluster volume for users. Pure.
 *
 * @param state in the terms of docker, such as {@code created}
 * @param reason why it waits, in one line; empty if there is nothing to say
 */
public record ShownVolume(String state, String reason) {

  /** @param nodeName maps a node id to its name */
  public static ShownVolume of(Volume volume, UnaryOperator<String> nodeName) {
    Stream<String> ofNodes = volume.getPublishStatusList().stream().filter(status -> !status.getMessage().isEmpty())
        .map(status -> "node " + nodeName.apply(status.getNodeId()) + ": " + status.getMessage());
    return new ShownVolume(state(volume), VisibleText.value(Stream.concat(Stream.of(volume.getMessage()), ofNodes)
        .filter(text -> !text.isBlank()).map(String::strip).collect(Collectors.joining("; "))));
  }

  private static String state(Volume volume) {
    long nodes = volume.getPublishStatusList().stream().map(VolumePublishStatus::getNodeId).distinct().count();
    return volume.getPendingDelete() ? "being removed"
        : volume.getVolumeInfo().getVolumeId().isEmpty() ? "pending creation"
        : nodes == 0 ? "created" : "in use (" + nodes + (nodes == 1 ? " node)" : " nodes)");
  }

  /** What docker calls the state of a volume on a node. */
  public static String stateOnNode(VolumePublishStatus.State state) {
    return switch (state) {
      case PENDING_PUBLISH -> "pending-publish";
      case PUBLISHED -> "published";
      case PENDING_NODE_UNPUBLISH -> "pending-node-unpublish";
      case PENDING_UNPUBLISH -> "pending-controller-unpublish";
      case UNRECOGNIZED -> "";
    };
  }

  /** State and reason. */
  @Override
  public String toString() {
    return reason.isEmpty() ? state : state + ": " + reason;
  }
}
