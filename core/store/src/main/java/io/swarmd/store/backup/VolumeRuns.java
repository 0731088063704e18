package io.swarmd.store.backup;

import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.stream.Stream;

/** Finds the backups and restores that may stop a task. Pure, and looks up by key only. */
public final class VolumeRuns {

  private VolumeRuns() {}

  /** The states of its volumes, and of the directories that contain one of its own or are within it. */
  public static Stream<VolumeBackupState> of(Task task, StoreView view) {
    return Homes.namesOf(task, view).stream().flatMap(name -> candidates(name, view)
        .flatMap(resource -> VolumeBackup.of(resource).stream()).filter(state -> affects(state.getVolume(), name)));
  }

  private static Stream<Resource> candidates(String name, StoreView view) {
    if (!VolumeNames.isDirectory(name)) {
      return view.get(Table.RESOURCE, VolumeBackup.id(name)).stream();
    }
    return view.byIdPrefix(Table.RESOURCE, VolumeBackup.KIND + "." + name.substring(0, name.indexOf(':') + 1)).stream();
  }

  /** Whether a run of the volume concerns a task that mounts this name. */
  public static boolean affects(String volume, String mounted) {
    return volume.equals(mounted) || (VolumeNames.isDirectory(volume) && VolumeNames.isDirectory(mounted)
        && !HostPaths.isSystem(VolumeNames.source(mounted)) && HostPaths.overlap(volume, mounted));
  }
}
