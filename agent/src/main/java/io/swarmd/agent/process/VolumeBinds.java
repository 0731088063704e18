package io.swarmd.agent.process;

import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.model.volume.ClusterMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Bind-mounts a task's cluster volumes at their target paths. Only the task sees the mounts; the host has an empty directory
 * there, or an empty file for a device.
 *
 * @param mounted returns a mounted volume by its id
 */
record VolumeBinds(List<ClusterMount> mounts, Function<String, MountedVolume> mounted) {

  static final VolumeBinds NONE = new VolumeBinds(List.of(), id -> {
    throw new IllegalStateException("volume " + id + " is not mounted");
  });

  /** Creates the mount points and returns the script lines that mount the volumes. */
  List<String> mountLines() throws IOException {
    List<String> lines = new ArrayList<>();
    for (ClusterMount wanted : mounts) {
      Path target = Path.of(wanted.mount().getTarget());
      MountedVolume volume = mounted.apply(wanted.volumeId());
      createMountPoint(target, volume.isDevice());
      String at = LaunchScript.quoted(target.toString());
      String readOnly = wanted.mount().getReadonly() ? " && mount -o remount,bind,ro " + at : "";
      lines.add("mount --bind " + LaunchScript.quoted(volume.path().toString()) + " " + at + readOnly + " || exit 126");
    }
    return lines;
  }

  private static void createMountPoint(Path target, boolean isDevice) throws IOException {
    if (Files.exists(target)) {
      return;
    }
    if (isDevice) {
      Files.createDirectories(target.getParent());
      Files.createFile(target);
    } else {
      Files.createDirectories(target);
    }
  }
}
