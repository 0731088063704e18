package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.backups.target.BackupTargetsService;
import io.swarmd.restic.Restic;
import java.util.List;

/** Lists a repository for the leader. */
@FunctionalInterface
public interface SnapshotLister {

  /** Returns all snapshots, the oldest first. May block, and throws a gRPC error if the target fails. */
  List<BackupSnapshot> snapshots(BackupTarget target);

  static SnapshotLister withRestic(Restic.Directories directories) {
    return target ->
        BackupTargetsService.withRestic(() -> new Restic(target, BackupTargetsService.RESTIC_TIMEOUT, directories).snapshots());
  }
}
