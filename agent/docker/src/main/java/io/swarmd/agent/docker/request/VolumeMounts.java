package io.swarmd.agent.docker.request;

import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.api.Task;
import io.swarmd.model.volume.ClusterMount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The cluster volumes of a task. This node has mounted them, so the Engine sees them as host directories and devices.
 *
 * @param directories mounts of type bind
 */
public record VolumeMounts(List<Mount> directories, List<Device> devices) {

  public static final VolumeMounts NONE = new VolumeMounts(List.of(), List.of());

  private static final String READ = "r";
  /** Read, write and mknod. */
  private static final String ALL = "rwm";

  /** @param mounted returns a mounted volume by its id */
  public static VolumeMounts of(Task task, Function<String, MountedVolume> mounted) {
    List<Mount> directories = new ArrayList<>();
    List<Device> devices = new ArrayList<>();
    for (ClusterMount wanted : ClusterMount.of(task)) {
      MountedVolume volume = mounted.apply(wanted.volumeId());
      String target = wanted.mount().getTarget();
      boolean isReadOnly = wanted.mount().getReadonly();
      if (volume.isDevice()) {
        devices.add(new Device(isReadOnly ? READ : ALL, target, volume.path().toString()));
      } else {
        directories.add(new Mount().withType(MountType.BIND).withSource(volume.path().toString()).withTarget(target)
            .withReadOnly(isReadOnly));
      }
    }
    return new VolumeMounts(directories, devices);
  }
}
