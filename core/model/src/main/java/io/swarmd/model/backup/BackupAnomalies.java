package io.swarmd.model.backup;

import io.swarmd.api.v1.BackupAnomaly;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.model.resource.Amounts;

/** Recognizes a backup that may not hold the data of the one before it. Pure. */
public final class BackupAnomalies {

  private static final int SHRINK_FACTOR = 2;

  private BackupAnomalies() {}

  public static boolean isAnomaly(BackupSnapshot before, BackupSnapshot after) {
    return hasShrunk(before, after) || wasReplaced(before, after);
  }

  private static boolean hasShrunk(BackupSnapshot before, BackupSnapshot after) {
    return before.hasSize() && after.hasSize() && after.getSize() * SHRINK_FACTOR < before.getSize();
  }

  /** Size alone misses this: a database that has initialized an empty volume is not small. */
  private static boolean wasReplaced(BackupSnapshot before, BackupSnapshot after) {
    return !SnapshotTags.identity(before).isEmpty() && !SnapshotTags.identity(before).equals(SnapshotTags.identity(after));
  }

  public static String describe(BackupAnomaly anomaly) {
    BackupSnapshot before = anomaly.getBefore();
    String change = !hasShrunk(before, anomaly.getAfter()) ? "the volume was replaced"
        : "the data shrank from " + Amounts.bytes(before.getSize()) + " to " + Amounts.bytes(anomaly.getAfter().getSize());
    return change + " after backup " + VolumeBackup.shortId(before.getId());
  }
}
