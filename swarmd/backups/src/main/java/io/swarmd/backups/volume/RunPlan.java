package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.time.Durations;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.MountedVolumes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Describes what a backup or a restore would do. Pure.
 *
 * @param visible has the services that the caller may learn of
 */
record RunPlan(String volume, StoreView visible) {

  ChangePlan backup(VolumeRun run) {
    VolumeBackupPlan settings = run.getPlan();
    ChangePlan.Builder plan = ChangePlan.newBuilder().addChanges("Uploads "
        + (BackupLabels.isDump(settings) ? "a dump" : "the files") + " of " + volume + " to " + settings.getTarget() + ".");
    if (BackupLabels.stopsTasks(settings)) {
      downtime(StackData.of(volume, visible).writers(),
          "for the last part of the upload, at most " + Durations.format(BackupLabels.maxDowntime(settings)))
          .ifPresent(plan::addWarnings);
    } else if (BackupLabels.pausesTasks(settings)) {
      plan.addChanges("Its writers are paused for the end of a local copy, at most "
          + Durations.format(BackupLabels.maxDowntime(settings)) + ".");
    } else {
      plan.addChanges("Its tasks keep running.");
    }
    if (!settings.getKeep().isEmpty()) {
      plan.addChanges("Then removes the backups that its retention (" + settings.getKeep() + ") does not keep.");
    }
    return plan.build();
  }

  ChangePlan restore(VolumeRun run, BackupSnapshot snapshot, String swarmId) {
    ChangePlan.Builder plan = ChangePlan.newBuilder()
        .addChanges("Replaces the files of " + volume + " on "
            + NodeName.of(visible.get(Table.NODE, run.getNodeId()), run.getNodeId()) + " with the backup of "
            + Instant.ofEpochSecond(snapshot.getTime().getSeconds())
            + (snapshot.hasSize() ? " (" + Amounts.bytes(snapshot.getSize()) + ")." : "."))
        .addChanges("The current files are kept for a day: \"swarmctl volume restore --undo " + volume + "\" puts them back.")
        .addWarnings("The volume loses what was written after this backup.");
    downtime(MountedVolumes.users(volume, visible).stream().map(Table.SERVICE::objectName).toList(),
        "after the download, while the files are exchanged").ifPresent(plan::addWarnings);
    if (SnapshotTags.isForeign(snapshot, swarmId)) {
      plan.addWarnings("This backup is from another swarm, " + SnapshotTags.swarm(snapshot) + ".");
    }
    return plan.build();
  }

  private static Optional<String> downtime(List<String> services, String when) {
    String users = String.join(", ", services);
    return users.isEmpty() ? Optional.empty() : Optional.of("Downtime: the tasks of " + users + " stop " + when + ".");
  }
}
