package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.model.backup.SnapshotHistory;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.StackSnapshots;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The backups to which a stack's data returns. Pure.
 *
 * @param missing the data that has no backup of its files
 * @param doubts why the user has to choose a time
 */
record BackupChoice(Map<String, Chosen> chosen, List<String> missing, List<String> doubts, List<String> warnings) {

  /** A target with its snapshots, the oldest first. */
  record Repository(String target, List<BackupSnapshot> snapshots) {}

  record Chosen(BackupSnapshot snapshot, ListVolumeBackupsResponse list) {}

  /**
   * @param data by name, with where its backups are
   * @param at empty for the latest
   */
  static BackupChoice of(Map<String, Repository> data, Optional<Instant> at, StoreView view) {
    BackupChoice choice = new BackupChoice(new TreeMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    Map<String, Map<String, List<BackupSnapshot>>> bySchedule = new TreeMap<>();
    new TreeMap<>(data).forEach((name, repository) -> {
      List<BackupSnapshot> backups = choice.candidates(name, repository, at, view);
      if (!backups.isEmpty()) {
        String schedule = BackedUpVolumes.plan(name, view).map(VolumeBackupPlan::getSchedule).orElse("");
        bySchedule.computeIfAbsent(schedule, _ -> new TreeMap<>()).put(name, backups);
      }
    });
    bySchedule.values().forEach(group -> StackSnapshots.choose(group)
        .forEach((name, snapshot) -> choice.add(name, snapshot, group.get(name).getLast(), data.get(name), view)));
    return choice;
  }

  private List<BackupSnapshot> candidates(String name, Repository repository, Optional<Instant> at, StoreView view) {
    List<BackupSnapshot> backups = new SnapshotHistory(name, BackedUpVolumes.swarmId(view), repository.snapshots())
        .selectable().stream().filter(backup -> isUpTo(at, backup)).toList();
    if (backups.isEmpty() || SnapshotTags.isDump(backups.getLast())) {
      missing.add(name);
      warnings.add(VolumeNames.describe(name) + (backups.isEmpty()
          ? " has no backup" + at.map(time -> " up to " + time).orElse("")
          : " has a dump, which you must load yourself: see \"swarmctl volume restore\""));
      return List.of();
    }
    ListVolumeBackupsResponse list = RestoreRequests.list(name, repository.target(), repository.snapshots(), view);
    if (at.isEmpty() && list.hasNoLatest()) {
      doubts.add(list.getNoLatest());
    }
    return backups.stream().filter(backup -> !SnapshotTags.isDump(backup)).toList();
  }

  /** Users read and type whole seconds. */
  private static boolean isUpTo(Optional<Instant> at, BackupSnapshot backup) {
    return at.isEmpty() || backup.getTime().getSeconds() <= at.get().getEpochSecond();
  }

  private void add(String name, BackupSnapshot snapshot, BackupSnapshot newest, Repository repository, StoreView view) {
    chosen.put(name, new Chosen(snapshot, RestoreRequests.list(name, repository.target(), repository.snapshots(), view)));
    if (!snapshot.equals(newest)) {
      warnings.add(VolumeNames.describe(name) + " has a later backup, of " + Instant.ofEpochSecond(newest.getTime().getSeconds())
          + ", but the stack's other data has none of that time");
    }
    if (SnapshotTags.isForeign(snapshot, BackedUpVolumes.swarmId(view))) {
      warnings.add("the backup of " + VolumeNames.describe(name) + " is from another swarm, " + SnapshotTags.swarm(snapshot));
    }
  }

  /** Whether the restore of a directory above it brings its files. Two restores must not write to the same ones. */
  boolean isWithinAnother(String name) {
    return VolumeNames.isDirectory(name) && chosen.keySet().stream().anyMatch(other -> name.startsWith(other + "/"));
  }

  /**
   * Stores restores that replace their files together.
   *
   * @param requests each with a source that was chosen
   */
  List<DataRestore> begin(List<VolumeBackupRequest> requests, VolumeRun run, Transaction tx) {
    return requests.stream().map(request -> {
      Chosen backup = chosen.get(RunRequests.source(request));
      VolumeRun begun = RestoreRequests.restore(request.toBuilder().setSnapshot(backup.snapshot().getId()).build(),
          JointRestores.joined(run, request, requests), backup.list(), tx);
      return JointRestores.describe(request.getVolume(), begun, Calls.unfiltered(tx)).setBackupTime(backup.snapshot().getTime())
          .build();
    }).toList();
  }
}
