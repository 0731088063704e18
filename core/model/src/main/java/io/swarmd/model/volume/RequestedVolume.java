package io.swarmd.model.volume;

import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.VolumeAttachment;
import java.util.List;
import java.util.stream.IntStream;

/** A mount for which a task needs a cluster volume. See {@link ClusterMount} for tasks that have their volumes. */
public record RequestedVolume(String source, String target, boolean readOnly) {

  /** In the order of the mounts. */
  public static List<RequestedVolume> of(TaskSpec task) {
    List<Mount> mounts = task.getContainer().getMountsList();
    return mounts.isEmpty() ? List.of() : mounts.stream().filter(mount -> mount.getType() == Mount.Type.CLUSTER)
        .map(mount -> new RequestedVolume(mount.getSource(), mount.getTarget(), mount.getReadonly())).toList();
  }

  /** Whether a task may write to one of the volumes that it was given. */
  public static boolean writes(Task task, String volumeId) {
    List<RequestedVolume> requested = of(task.getSpec());
    return IntStream.range(0, task.getVolumesCount()).anyMatch(i -> task.getVolumes(i).getId().equals(volumeId)
        && (i >= requested.size() || !requested.get(i).readOnly()));
  }

  public VolumeSource wanted() {
    return VolumeSource.of(source);
  }

  /** The attachment for the task. */
  public VolumeAttachment servedBy(String volumeId) {
    return VolumeAttachment.newBuilder().setId(volumeId).setSource(source).setTarget(target).build();
  }
}
