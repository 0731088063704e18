package io.swarmd.backups.volume;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.backups.target.BackupTargetsService;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.restic.LockOwner;
import io.swarmd.restic.Restic;
import java.util.List;

/** Reads targets for the leader. Calls may block, and throw a gRPC error if the target fails. */
public interface Repositories {

  /** For a swarm in memory, which reaches no directory on a node. */
  Repositories NONE = withRestic(Restic.Directories.NONE, LockOwner.NONE);

  /** Returns all snapshots, the oldest first, as {@link DataSnapshots#expand} does. */
  List<BackupSnapshot> snapshots(BackupTarget target);

  /** The encrypted manifest of a snapshot. */
  ByteString manifest(BackupTarget target, String snapshot);

  static Repositories withRestic(Restic.Directories directories, LockOwner owner) {
    return new Repositories() {
      private Restic restic(BackupTarget target) {
        return new Restic(target, BackupTargetsService.RESTIC_TIMEOUT, directories).ownedBy(owner);
      }

      @Override
      public List<BackupSnapshot> snapshots(BackupTarget target) {
        return BackupTargetsService.withRestic(() -> restic(target).backups());
      }

      @Override
      public ByteString manifest(BackupTarget target, String snapshot) {
        return BackupTargetsService.withRestic(() -> restic(target).file(snapshot, DataSnapshots.ENCRYPTED_MANIFEST));
      }
    };
  }
}
