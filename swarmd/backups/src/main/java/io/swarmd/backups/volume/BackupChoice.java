package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.RestorePoints;
import io.swarmd.model.backup.RestorePoints.Located;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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
record BackupChoice(RestorePoints points, Map<String, Located> chosen, List<String> missing, List<String> doubts,
    List<String> warnings) {

  /** @param repositories by the name of the target */
  static RestorePoints points(String stack, List<String> current, Map<String, List<BackupSnapshot>> repositories,
      StoreView view) {
    Map<String, String> schedules = new TreeMap<>();
    current.forEach(name -> schedules.put(name, BackedUpVolumes.plan(name, view).map(VolumeBackupPlan::getSchedule).orElse("")));
    return new RestorePoints(stack, BackedUpVolumes.swarmId(view), schedules, repositories);
  }

  /**
   * @param current the names of the stack's data now
   * @param keepsServices whether it is about exactly that data, and not about the data that the stack had then
   * @param at empty for the latest
   */
  static BackupChoice of(RestorePoints points, List<String> current, boolean keepsServices, Optional<Instant> at,
      StoreView view) {
    BackupChoice choice = new BackupChoice(points, new TreeMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    Map<String, Optional<Located>> found = points.choose(at);
    if (keepsServices) {
      found.keySet().retainAll(current);
    }
    for (String name : current) {
      found.putIfAbsent(name, keepsServices ? points.newest(name, at).filter(last -> !SnapshotTags.isDump(last.backup()))
          : Optional.empty());
    }
    found.forEach((name, backup) -> choice.add(name, backup, at, view));
    return choice;
  }

  private void add(String name, Optional<Located> found, Optional<Instant> at, StoreView view) {
    String described = VolumeNames.describe(name);
    Optional<Located> newest = points.newest(name, at);
    if (at.isEmpty() && newest.filter(last -> !SnapshotTags.isDump(last.backup())).isPresent()) {
      ListVolumeBackupsResponse list = list(found.orElse(newest.get()), view);
      if (list.hasNoLatest()) {
        doubts.add(list.getNoLatest());
      }
    }
    if (found.isEmpty()) {
      missing.add(name);
      warnings.add(described + whyNone(newest, at));
      return;
    }
    Located backup = found.get();
    chosen.put(name, backup);
    if (!backup.time().equals(newest.orElseThrow().time())) {
      boolean isTrusted = at.isPresent() || points.history(newest.get()).trusted().contains(newest.get().backup());
      warnings.add(described + " has a later backup, of " + newest.get().time().truncatedTo(ChronoUnit.SECONDS) + ", but "
          + (isTrusted ? "the stack's other data has none of that time" : "a restore test has failed since this one"));
    }
    if (SnapshotTags.isDuringDeploy(backup.backup())) {
      String doubt = "this backup of " + described + " was created during an unfinished deploy";
      if (at.isPresent()) {
        warnings.add(doubt);
      } else {
        doubts.add(doubt + ": choose a time from \"swarmctl stack backups\" with --at");
      }
    }
    if (SnapshotTags.hasFailedTest(backup.backup())) {
      warnings.add("this backup of " + described + " has failed its restore test");
    }
    if (SnapshotTags.isForeign(backup.backup(), BackedUpVolumes.swarmId(view))) {
      warnings.add("the backup of " + described + " is from another swarm, " + SnapshotTags.swarm(backup.backup()));
    }
  }

  private static String whyNone(Optional<Located> newest, Optional<Instant> at) {
    if (newest.isEmpty()) {
      return " has no backup" + at.map(time -> " up to " + time).orElse("");
    }
    return SnapshotTags.isDump(newest.get().backup())
        ? " has a dump, which you must load yourself: see \"swarmctl volume restore\""
        : " was not part of the stack at the time of the backup, and stays as it is";
  }

  private ListVolumeBackupsResponse list(Located backup, StoreView view) {
    return RestoreRequests.list(points.history(backup), backup.target(), view);
  }

  void requireNoDoubt() {
    if (!doubts.isEmpty()) {
      throw Refusal.failedPrecondition(doubts.getFirst());
    }
  }

  /** The backup whose services fit best: a database depends on them most. */
  Located leading() {
    return Collections.max(chosen.values(),
        Comparator.comparing((Located each) -> SnapshotTags.isDatabase(each.backup())).thenComparing(Located::time));
  }

  /** Whether the restore of a directory above it brings its files. Two restores must not write to the same ones. */
  boolean isWithinAnother(String name) {
    return VolumeNames.isDirectory(name) && chosen.keySet().stream().anyMatch(other -> name.startsWith(other + "/"));
  }

  /**
   * Stores one restore of all this data.
   *
   * @param requests each with a source that was chosen
   */
  List<DataRestore> begin(List<VolumeBackupRequest> requests, BackupOperation created, Transaction tx) {
    Transaction all = Calls.unfiltered(tx);
    BackupOperation.Builder restore = created.toBuilder();
    List<DataRestore> restores = new ArrayList<>();
    for (VolumeBackupRequest request : requests) {
      Located backup = chosen.get(RunRequests.source(request));
      OperationPart.Builder part = RestoreRequests
          .restore(request.toBuilder().setSnapshot(backup.backup().getId()).build(), created, list(backup, all), tx).toBuilder();
      // A directory within it may have a better backup of its own: the outer one may be live.
      chosen.values().stream()
          .filter(inner -> VolumeNames.isDirectory(inner.name()) && inner.name().startsWith(backup.name() + "/"))
          .filter(inner -> inner.target().equals(backup.target())).forEach(inner ->
              part.addDownloads(DataSnapshots.download(inner.backup(), inner.name().substring(backup.name().length() + 1))));
      restore.addParts(part);
      restores.add(RestoreRequests.describe(created, part.build(), all).setBackupTime(backup.backup().getTime()).build());
    }
    RunRequests.begin(restore.build(), all);
    return restores;
  }
}
