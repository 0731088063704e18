package io.swarmd.model.backup;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HomeData;
import java.util.Optional;

/** Adjusts the records about volumes when a swarm is restored: the nodes' disks have not gone back in time with it. Pure. */
public final class RestoredRecords {
  private RestoredRecords() {}

  /** Returns other resources as they are. */
  public static Resource of(Resource backedUp) {
    Optional<Resource> stored = Optional.of(backedUp);
    return Home.of(backedUp).map(home -> home.unverified().resource(stored))
        .or(() -> VolumeBackup.of(backedUp).map(state -> VolumeBackup.resource(withoutPendingWork(state), stored)))
        .or(() -> BackupOperations.of(backedUp).map(operation -> BackupOperations.resource(ended(operation), stored)))
        .or(() -> ImageBackupRecord.withoutRuns(backedUp))
        .orElseGet(() -> backedUp.getKind().equals(Home.FORMER_SLOT_KIND) ? unverified(backedUp) : backedUp);
  }

  /** The migration applies this to each volume of the slot. */
  private static Resource unverified(Resource slot) {
    return slot.toBuilder().setAnnotations(slot.getAnnotations().toBuilder().putAllLabels(HomeData.NEW.unverified().labels()))
        .build();
  }

  /** Without waiting for its heartbeat. Until then its tasks would get traffic, and restores would wait for them. */
  public static Node lost(Node node) {
    return node.toBuilder()
        .setStatus(node.getStatus().toBuilder().setState(NodeStatus.State.DOWN).setMessage("the swarm was restored without it"))
        .build();
  }

  /** Makes a target read-only, and returns other secrets as they are. */
  public static Secret forDrill(Secret backedUp) {
    return TargetSecrets.of(backedUp).map(target -> TargetSecrets.with(target.toBuilder().setReadOnly(true).build(), backedUp))
        .orElse(backedUp);
  }

  /** Repeating a restore or a deletion would destroy what was written since. */
  private static VolumeBackupState withoutPendingWork(VolumeBackupState state) {
    return state.toBuilder().clearRun().clearReplaced().build();
  }

  private static BackupOperation ended(BackupOperation operation) {
    return operation.toBuilder().setEnded(operation.getBegan()).setError("the swarm was restored").build();
  }
}
