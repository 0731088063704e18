package io.swarmd.model.data;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.release.Release;
import io.swarmd.model.task.TaskStates;
import java.util.Optional;

/** Decides whether a copy of a volume holds the data of its home (docs/reference/orchestration/volume-identity.md). Pure. */
public final class VolumeChecks {
  /** The file beside a volume's {@code _data}. */
  public static final String STAMP_FILE = "swarmd-stamp";

  private VolumeChecks() {}

  /** Whether the node stamps and checks its volumes. */
  public static boolean areMadeBy(Node node) {
    return node.getDescription().getEngine().containsLabels(Sticky.COPIES_LABEL);
  }

  /** Whether the node stamps and checks this data. Earlier releases do not for directories. */
  public static boolean areMadeFor(Home home, Node node) {
    return areMadeBy(node) && home.hasFiles() && !(VolumeNames.isDirectory(home.name()) && Release.isOutdated(node));
  }

  /**
   * Returns why the copy must not be used, and the command that resolves it.
   *
   * @param copy the volume on the home; empty if that node has none
   */
  public static Optional<String> problem(VolumeClaim claim, Optional<VolumeCopy> copy) {
    if (claim.getState() != VolumeClaim.State.CONFIRMED) {
      return obstacle(claim);
    }
    String what = VolumeNames.describe(claim.getName());
    String node = claim.getNodeName();
    String restore = ": run " + command("restore", claim, "") + " if it has a backup, or ";
    if (copy.isEmpty()) {
      return Optional.of(node + " has lost " + what + restore + command("forget", claim, "") + " to start without it");
    }
    VolumeStamp stamp = copy.get().getStamp();
    String accept = command("home", claim, " " + node) + " to use it as it is";
    if (!stamp.getIdentity().equals(claim.getIdentity())) {
      return Optional.of(what + " on " + node + " was replaced by another of that name" + restore + accept);
    }
    if (stamp.getGeneration() < claim.getGeneration()) {
      return Optional.of(what + " on " + node + " is an older copy" + restore + accept);
    }
    boolean superseded = stamp.getState() == VolumeStamp.State.SENT && !stamp.getMoveId().equals(claim.getMoveId());
    return superseded ? Optional.of(superseded(claim, stamp)) : Optional.empty();
  }

  /** The part of {@link #problem} that is known without asking the home. */
  public static Optional<String> obstacle(VolumeClaim claim) {
    if (claim.getObstacle().isEmpty() && claim.getState() == VolumeClaim.State.UNVERIFIED) {
      return Optional.of("the swarm was restored, and " + VolumeNames.describe(claim.getName()) + " is not verified yet");
    }
    return Optional.of(claim.getObstacle()).filter(text -> !text.isEmpty());
  }

  /** The problem of a copy that was sent away without the home's knowledge. */
  public static String superseded(VolumeClaim claim, VolumeStamp sent) {
    return claim.getNodeName() + " has an old copy of " + VolumeNames.describe(claim.getName()) + ", which has moved to "
        + (sent.getSentTo().isEmpty() ? "another node" : sent.getSentTo()) + ": " + chooseCopy(claim);
  }

  public static String chooseCopy(VolumeClaim claim) {
    return "choose a copy with " + command("home", claim, " NODE");
  }

  private static String command(String verb, VolumeClaim claim, String rest) {
    return "\"swarmctl volume " + verb + " " + VolumeNames.of(claim) + rest + "\"";
  }

  /** Whether the task's node refuses to start it because of a {@link #problem}. */
  public static boolean blocks(Task task) {
    return TaskStates.observed(task) < TaskState.RUNNING_VALUE && TaskReason.of(task).is(ReasonCode.WRONG_DATA);
  }
}
