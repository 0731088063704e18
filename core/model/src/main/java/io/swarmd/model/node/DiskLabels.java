package io.swarmd.model.node;

import io.swarmd.api.NodeDescription;
import java.util.Optional;

/**
 * Labels of a node's engine description that report the disk space for its tasks. Docker Engines that joined have none of them.
 */
public final class DiskLabels {

  /** The least free space among the places of images, containers and records of processes, for example {@code 20 GiB}. */
  public static final String FREE = "swarmd.disk.free";

  /** Why the node accepts no new tasks for lack of disk space; absent while it does. */
  public static final String FULL = "swarmd.disk.full";

  /** How full the disk of images is: {@code 85%}, {@code 90%} or {@code 95%}. Absent while it has more room. */
  public static final String USED = "swarmd.disk.used";

  /** As {@link #USED}, for the disk of the state directory. */
  public static final String STATE_USED = "swarmd.disk.state-used";

  /** As {@link #USED}, for the disk of volumes and logs if images have their own directory. */
  public static final String VOLUMES_USED = "swarmd.disk.volumes-used";

  private DiskLabels() {}

  /** The reason why there is no disk space for new tasks. */
  public static Optional<String> full(NodeDescription node) {
    return Optional.ofNullable(node.getEngine().getLabelsMap().get(FULL));
  }

  /** How full the fullest disk is: 100 if it takes no new tasks, and 0 if all have room. */
  public static int usedPercent(NodeDescription node) {
    return full(node).isPresent() ? 100
        : Math.max(usedPercent(node, STATE_USED), Math.max(usedPercent(node, USED), usedPercent(node, VOLUMES_USED)));
  }

  public static int usedPercent(NodeDescription node, String label) {
    String used = node.getEngine().getLabelsOrDefault(label, "");
    return !used.isEmpty() && used.matches("\\d\\d%") ? Integer.parseInt(used, 0, 2, 10) : 0;
  }
}
