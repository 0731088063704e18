package io.swarmd.leader.data;

import io.swarmd.api.Node;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.node.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides whether a home from a swarm's backup still names the node with the latest data. Pure. */
final class RestoredHomes {
  private static final String RESTORED = "the swarm was restored, and ";

  private RestoredHomes() {}

  /**
   * Returns why the home may be outdated. Generations are not compared alone: a restored swarm counts them a second time.
   *
   * @param nodes all that stamp volumes
   * @param responses by node id; none for a node that is not connected
   * @param unrelated the identities of other homes, as replicas may each have a volume of this name
   */
  static Optional<String> doubt(VolumeClaim home, List<Node> nodes, Map<String, NodeVolumes> responses, Set<String> unrelated) {
    VolumeCopy own = copy(home.getNodeId(), responses);
    for (Node node : nodes) {
      VolumeCopy other = copy(node.getId(), responses);
      if (!node.getId().equals(home.getNodeId()) && other.hasStamp() && !unrelated.contains(other.getStamp().getIdentity())
          && mayBeNewer(other.getStamp(), own.getStamp())) {
        return Optional.of(RESTORED + NodeName.of(node) + " may have newer data in volume " + home.getName() + " ("
            + describe(other) + ") than its home " + home.getNodeName() + " (" + describe(own) + "): "
            + VolumeChecks.chooseCopy(home));
      }
    }
    if (own.getStamp().getState() == VolumeStamp.State.SENT) {
      return Optional.of(RESTORED + VolumeChecks.superseded(home, own.getStamp()));
    }
    // A task that still runs on the home shows that the data has not left it.
    return nodes.stream().filter(node -> !own.getInUse() && !hasResponded(node, responses)).findFirst()
        .map(node -> RESTORED + NodeName.of(node) + ", which may have newer data in volume " + home.getName()
            + ", does not respond: start or remove that node, or " + VolumeChecks.chooseCopy(home));
  }

  private static boolean hasResponded(Node node, Map<String, NodeVolumes> responses) {
    return responses.containsKey(node.getId()) && responses.get(node.getId()).getError().isEmpty();
  }

  /** The default instance if the node has none. */
  static VolumeCopy copy(String nodeId, Map<String, NodeVolumes> responses) {
    return responses.getOrDefault(nodeId, NodeVolumes.getDefaultInstance()).getVolumesList().stream().findFirst()
        .orElse(VolumeCopy.getDefaultInstance());
  }

  private static boolean mayBeNewer(VolumeStamp other, VolumeStamp own) {
    return other.getState() == VolumeStamp.State.ACTIVE || !other.getIdentity().equals(own.getIdentity())
        || other.getGeneration() >= own.getGeneration();
  }

  private static String describe(VolumeCopy copy) {
    return copy.hasStamp() ? "generation " + copy.getStamp().getGeneration() : "no known copy";
  }
}
