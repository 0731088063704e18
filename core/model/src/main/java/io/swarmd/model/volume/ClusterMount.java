package io.swarmd.model.volume;

import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.VolumeAttachment;
import java.util.ArrayList;
import java.util.List;

/**
 * A task's mount of a cluster volume.
 *
 * @param volumeId the volume that was chosen for it
 */
public record ClusterMount(Mount mount, String volumeId) {

  /**
   * The cluster mounts of a task that was placed on a node. Its volumes are in the order of the mounts.
   *
   * @throws IllegalArgumentException if a mount has no volume, or no path in the task
   */
  public static List<ClusterMount> of(Task task) {
    List<ClusterMount> mounts = new ArrayList<>();
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      if (mount.getType() == Mount.Type.CLUSTER) {
        if (mounts.size() == task.getVolumesCount()) {
          throw new IllegalArgumentException("no cluster volume was chosen for the mount at " + mount.getTarget());
        }
        if (!mount.getTarget().startsWith("/")) {
          throw new IllegalArgumentException("invalid mount target, must be an absolute path: " + mount.getTarget());
        }
        VolumeAttachment chosen = task.getVolumes(mounts.size());
        mounts.add(new ClusterMount(mount, chosen.getId()));
      }
    }
    return mounts;
  }
}
