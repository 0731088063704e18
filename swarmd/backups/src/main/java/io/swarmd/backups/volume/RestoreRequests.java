package io.swarmd.backups.volume;

import static io.swarmd.backups.volume.RunRequests.begin;
import static io.swarmd.backups.volume.RunRequests.source;
import static io.swarmd.backups.volume.RunRequests.state;

import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.SnapshotHistory;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;

/** Stores the restore of one volume, or its undo. The transactions are those of the caller. */
final class RestoreRequests {

  private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

  private RestoreRequests() {}

  static ListVolumeBackupsResponse list(String volume, String target, List<BackupSnapshot> repository, StoreView view) {
    return new SnapshotHistory(volume, BackedUpVolumes.swarmId(view), repository)
        .list(Reviews.of(state(view, volume), target)).setTarget(target).build();
  }

  /** The repository may also hold the backups of other volumes, and of the swarm. */
  static BackupSnapshot snapshot(VolumeBackupRequest request, ListVolumeBackupsResponse list, boolean dump) {
    if (request.getSnapshot().isEmpty() && list.hasNoLatest()) {
      throw Refusal.failedPrecondition(list.getNoLatest());
    }
    String id = request.getSnapshot().isEmpty() ? list.getLatest() : request.getSnapshot();
    return list.getSnapshotsList().stream().filter(each -> each.getId().equals(id) && SnapshotTags.isDump(each) == dump)
        .findFirst().orElseThrow(() -> Refusal.notFound(dump ? "dump" : "backup", VisibleText.value(id)));
  }

  /** @param begun from {@link RunRequests#newRun} */
  static VolumeRun restore(VolumeBackupRequest request, VolumeRun begun, ListVolumeBackupsResponse list, Transaction tx) {
    String volume = request.getVolume();
    VolumeRun.Builder run = begun.toBuilder().setStep(VolumeRun.Step.FETCH)
        .setSourceVolume(source(request).equals(volume) ? "" : source(request))
        .setSpare(VolumeBackup.spareName(volume, STAMP.format(WireTime.instant(begun.getBegan()))));
    Transaction all = Calls.unfiltered(tx);
    BackupSnapshot snapshot = snapshot(request, list, false);
    long generation = list.getSnapshotsList().stream().mapToLong(SnapshotTags::generation).max().orElse(0);
    // An untagged backup is taken for one of the volume that has its name now.
    String identity = SnapshotTags.identity(snapshot).isEmpty() ? Runs.claim(volume, all).getIdentity()
        : SnapshotTags.identity(snapshot);
    stamp(run, run.getSourceVolume().isEmpty() ? identity : "", generation, state(all, volume), all);
    return begin(all, volume, run.setNodeId(RestoreNode.of(request, all, tx).getId()).setSnapshot(snapshot.getId())
        .setPlan(VolumeBackupPlan.newBuilder().setTarget(list.getTarget())).build());
  }

  /**
   * Sets a generation above all known ones, including that of a restore whose outcome is unknown.
   *
   * @param identity empty for a new one
   */
  private static void stamp(VolumeRun.Builder run, String identity, long generation, VolumeBackupState.Builder state,
      StoreView all) {
    long highest = Collections.max(List.of(generation, Runs.claim(state.getVolume(), all).getGeneration(),
        state.getRun().getStamp().getGeneration(), state.getLastRestore().getStamp().getGeneration()));
    run.getStampBuilder().setIdentity(identity.isEmpty() ? run.getId() : identity).setGeneration(highest + 1);
  }

  /** @param begun from {@link RunRequests#newRun} */
  static VolumeRun undo(VolumeBackupRequest request, VolumeRun begun, Transaction tx) {
    Transaction all = Calls.unfiltered(tx);
    VolumeBackupState.Builder state = state(all, request.getVolume());
    VolumeClaim undo = request.getSourceVolume().isEmpty() ? state.getUndo() : earlierFiles(request, state, all);
    if (request.getSourceVolume().isEmpty() && !VolumeBackup.canUndo(state.build())) {
      throw Refusal.failedPrecondition("volume " + request.getVolume()
          + " has no restore to undo: replaced files are kept for a day");
    }
    Node node = RestoreNode.of(request.toBuilder().setNodeId(undo.getNodeId()).build(), all, tx);
    VolumeRun.Builder run = begun.toBuilder().setStep(VolumeRun.Step.STOP);
    stamp(run, undo.getIdentity(), undo.getGeneration(), state, all);
    return begin(all, request.getVolume(), run.setUndo(undo).setNodeId(node.getId()).setSpare(undo.getName())
        .setSnapshot(state.getLastRestore().getSnapshot()).build());
  }

  /** The user has named the files, so their stamp is not checked. They continue the volume's identity. */
  private static VolumeClaim earlierFiles(VolumeBackupRequest request, VolumeBackupState.Builder state, StoreView all) {
    String name = request.getSourceVolume();
    ReplacedData files = state.getReplacedList().stream()
        .filter(data -> data.getVolume().equals(name) && !name.equals(state.getVolume()) && !data.getDisposable()).findFirst()
        .orElseThrow(() -> Refusal.failedPrecondition("no restore of volume " + state.getVolume() + " has left volume " + name
            + ": see \"swarmctl volume ls --local\""));
    return VolumeClaim.newBuilder().setName(name).setNodeId(files.getNodeId())
        .setIdentity(Runs.claim(state.getVolume(), all).getIdentity()).build();
  }
}
