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

  private DiskLabels() {}

  /** The reason why there is no disk space for new tasks. */
  public static Optional<String> full(NodeDescription node) {
    return Optional.ofNullable(node.getEngine().getLabelsMap().get(FULL));
  }
}
