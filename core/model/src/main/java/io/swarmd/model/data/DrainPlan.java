package io.swarmd.model.data;

import io.swarmd.api.Node;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.api.v1.VolumeUser;
import io.swarmd.model.node.NodeName;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** What a drain or a removal of a node means for its local volumes (docs/reference/orchestration/data-safety.md). Pure. */
public final class DrainPlan {
  private final String nodeName;
  private final Function<VolumeUser, Sticky> modes;
  private final List<LocalVolume> pinned;
  private final List<LocalVolume> unpinned;

  /** @param volumes may include those of other nodes */
  public DrainPlan(Node node, List<LocalVolume> volumes, Function<VolumeUser, Sticky> modes) {
    this.nodeName = NodeName.of(node);
    this.modes = modes;
    this.pinned = volumes.stream().filter(volume -> volume.getNodeId().equals(node.getId())).toList();
    this.unpinned = volumes.stream().filter(volume -> !volume.getHasHome() && volume.getUsersList().stream()
        .anyMatch(user -> modes.apply(user) == Sticky.OFF && user.getNodeIdsList().contains(node.getId()))).toList();
  }

  /** The plan for a drain that should leave no task waiting. */
  public PlanDrainResponse evacuation(boolean moveData) {
    PlanDrainResponse.Builder plan = PlanDrainResponse.newBuilder().addAllWarnings(leftBehind().toList());
    for (LocalVolume volume : pinned) {
      if (volume.getUsersCount() == 0) {
        plan.addNotes(VolumeNames.describe(volume.getName()) + " stays on " + nodeName + ": no service mounts it");
      } else if (moveData) {
        plan.putToMove(volume.getName(), withUsers(volume));
      }
    }
    List<String> blocking = blocking().toList();
    if (!moveData && !blocking.isEmpty()) {
      plan.setRefusal(nodeName + " has " + String.join(", ", blocking) + ". Add --move-data to copy the volumes to another node."
          + " To let the tasks wait for this one, run \"swarmctl node update --availability drain " + nodeName + "\"");
    }
    return plan.build();
  }

  /** For setting the availability alone, which destroys nothing. */
  public List<String> drainWarnings() {
    return Stream.concat(leftBehind(), blockingVolumes().map(volume -> nodeName + " has " + withUsers(volume)
        + ": its tasks wait until the node is active, or \"swarmctl node drain " + nodeName + " --move-data\" moves the data"))
        .toList();
  }

  public List<String> removalWarnings() {
    return Stream.concat(unpinned.stream().map(this::startsElsewhere), pinned.stream().map(volume ->
        VolumeNames.describe(volume.getName()) + " stays on " + nodeName + ", and tasks that mount it wait: restore it on another"
            + " node, or let the machine rejoin and run \"swarmctl volume home " + volume.getName() + " NODE\"")).toList();
  }

  /** Describes the volumes whose tasks would have to wait. Sticky slots wait or move as their label says. */
  public Stream<String> blocking() {
    return blockingVolumes().map(DrainPlan::withUsers);
  }

  private Stream<LocalVolume> blockingVolumes() {
    return pinned.stream().filter(volume -> hasUser(volume, Sticky.OFF) && !hasUser(volume, Sticky.MOVE));
  }

  private boolean hasUser(LocalVolume volume, Sticky mode) {
    return volume.getUsersList().stream().map(modes).anyMatch(mode::equals);
  }

  private Stream<String> leftBehind() {
    return unpinned.stream().map(volume -> startsElsewhere(volume)
        + ". To keep it, activate the node and run \"swarmctl volume home " + volume.getName() + " " + nodeName + "\"");
  }

  private String startsElsewhere(LocalVolume volume) {
    return VolumeNames.describe(volume.getName()) + " has no home: " + VolumeText.users(volume)
        + " will start elsewhere without its data, which stays on " + nodeName
        + (VolumeNames.isDirectory(volume.getName()) ? " unless the nodes share it" : "");
  }

  private static String withUsers(LocalVolume volume) {
    return VolumeNames.describe(volume.getName()) + " (" + VolumeText.users(volume) + ")";
  }
}
