package io.swarmd.model.backup;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.model.data.VolumeNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Chooses backups of a stack's data that belong together (docs/services/stack-backups.md, "Restore a stack"). Pure. */
public final class StackSnapshots {

  private StackSnapshots() {}

  /**
   * Returns the backups of the newest run that saved all, or if there is none, the newest of each. A node may have been lost
   * between two uploads of a run.
   *
   * @param backups by volume, for those with one schedule; the oldest first, and none empty
   */
  public static Map<String, BackupSnapshot> choose(Map<String, List<BackupSnapshot>> backups) {
    Optional<String> run = backups.values().stream().limit(1).flatMap(own -> own.reversed().stream()).map(SnapshotTags::run)
        .filter(id -> !id.isEmpty() && backups.values().stream().allMatch(own -> ofRun(id, own).isPresent())).findFirst();
    Map<String, BackupSnapshot> chosen = new TreeMap<>();
    backups.forEach((volume, own) -> chosen.put(volume, run.flatMap(id -> ofRun(id, own)).orElse(own.getLast())));
    return chosen;
  }

  private static Optional<BackupSnapshot> ofRun(String run, List<BackupSnapshot> backups) {
    return backups.reversed().stream().filter(backup -> SnapshotTags.run(backup).equals(run)).findFirst();
  }

  /**
   * The data of a stack that no longer exists, by its last two runs: the last one may be incomplete.
   *
   * @param repository the oldest first
   */
  public static List<String> dataOf(String stack, List<BackupSnapshot> repository) {
    List<BackupSnapshot> own = repository.reversed().stream().filter(backup -> SnapshotTags.stack(backup).equals(stack)).toList();
    List<String> runs = own.stream().map(SnapshotTags::run).distinct().limit(2).toList();
    return own.stream().filter(backup -> runs.contains(SnapshotTags.run(backup))).map(BackupSnapshot::getHost)
        .filter(VolumeNames::isValid).distinct().sorted().toList();
  }
}
