package io.swarmd.model.data;

import io.swarmd.api.Node;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.api.v1.VolumeUser;
import io.swarmd.model.node.NodeName;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** What a drain or a removal of a node means for its data (docs/reference/orchestration/data-safety.md). Pure. */
public final class DrainPlan {

  private final String nodeName;
  private final Function<VolumeUser, Sticky> modes;
  private final List<LocalVolume> pinned;

  /** @param pinned those whose home is this node */
  public DrainPlan(Node node, List<LocalVolume> pinned, Function<VolumeUser, Sticky> modes) {
    this.nodeName = NodeName.of(node);
    this.modes = modes;
    this.pinned = pinned;
  }

  /** The plan for a drain that should leave no task waiting. */
  public PlanDrainResponse evacuation(boolean moveData) {
    PlanDrainResponse.Builder plan = PlanDrainResponse.newBuilder();
    for (LocalVolume volume : pinned) {
      if (moveData) {
        plan.putToMove(volume.getName(), withUsers(volume));
      } else if (hasUser(volume, Sticky.MOVE)) {
        plan.addAlwaysMoved(volume.getName());
      } else if (volume.getUsersCount() == 0) {
        plan.addNotes(VolumeNames.describe(volume.getName()) + " stays on " + nodeName + ": no service mounts it");
      }
    }
    if (moveData) {
      return plan.build();
    }
    waitingReplicas().forEach(replica -> plan.addNotes(replica + " waits for " + nodeName + ", which has its data"));
    List<String> blocking = blocking().toList();
    if (!blocking.isEmpty()) {
      plan.setRefusal(nodeName + " has " + String.join(", ", blocking) + ". Add --move-data to copy the volumes to another node."
          + " To let the tasks wait for this one, run \"swarmctl node update --availability drain " + nodeName + "\"");
    }
    return plan.build();
  }

  private Stream<Replica> waitingReplicas() {
    return pinned.stream().flatMap(volume -> volume.getUsersList().stream()).filter(user -> modes.apply(user) == Sticky.STAY)
        .flatMap(user -> user.getSlotsList().stream().map(slot -> new Replica(user.getServiceName(), slot))).distinct();
  }

  /** For setting the availability alone, which destroys nothing. */
  public List<String> drainWarnings() {
    return blocking().map(volume -> nodeName + " has " + volume + ": its tasks wait until the node is active, or "
        + "\"swarmctl node drain " + nodeName + " --move-data\" moves the data").toList();
  }

  public List<String> removalWarnings() {
    return pinned.stream().map(volume -> VolumeNames.describe(volume.getName()) + " stays on " + nodeName
        + ", and tasks that mount it wait: restore it on another node, or let the machine rejoin and run \"swarmctl volume home "
        + volume.getName() + " NODE\"").toList();
  }

  /** Describes the volumes whose tasks would have to wait. Sticky slots wait or move as their label says. */
  public Stream<String> blocking() {
    return pinned.stream().filter(volume -> hasUser(volume, Sticky.OFF) && !hasUser(volume, Sticky.MOVE))
        .map(DrainPlan::withUsers);
  }

  private boolean hasUser(LocalVolume volume, Sticky mode) {
    return volume.getUsersList().stream().map(modes).anyMatch(mode::equals);
  }

  private static String withUsers(LocalVolume volume) {
    return VolumeNames.describe(volume.getName()) + (volume.getUsersCount() == 0 ? "" : " (" + VolumeText.users(volume) + ")");
  }
}
