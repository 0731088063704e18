package io.swarmd.web.change;

import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import java.util.List;
import java.util.OptionalLong;

/** Begins backups and restores, which then continue on the managers. */
record VolumeActions(Managers managers) {

  Action backup(Fields fields) {
    VolumeBackupRequest request = VolumeBackupRequest.newBuilder().setVolume(fields.text("volume")).build();
    return action("Backing up", request, List.of("volume", "backup", request.getVolume()),
        () -> managers.volumeBackups().backUpVolume(request));
  }

  Action restore(Fields fields) {
    VolumeBackupRequest request =
        VolumeBackupRequest.newBuilder().setVolume(fields.text("volume")).setSnapshot(fields.text("backup")).build();
    return action("Restoring", request,
        List.of("volume", "restore", request.getVolume(), "--at", VolumeBackup.shortId(request.getSnapshot())),
        () -> managers.volumeBackups().restoreVolume(request));
  }

  private Action action(String verb, VolumeBackupRequest request, List<String> arguments, Runnable begin) {
    String volume = request.getVolume();
    return new Action("volume", VolumeNames.owner(volume).toBuilder().setName(volume).build(), OptionalLong.empty(), arguments,
        () -> managers.volumeBackups().planVolumeRun(request), () -> {
          begin.run();
          return List.of();
        }, verb + " " + volume + ".");
  }
}
