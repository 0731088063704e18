package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.SnapshotHistory;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;

/** Describes the restore of one volume, or its undo, as a part of an operation. The transactions are those of the caller. */
final class RestoreRequests {

  private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

  private RestoreRequests() {}

  static ListVolumeBackupsResponse list(SnapshotHistory history, String target, StoreView view) {
    return history.list(Reviews.of(RunRequests.state(history.volume(), view), target)).setTarget(target).build();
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

  static OperationPart restore(VolumeBackupRequest request, BackupOperation operation, ListVolumeBackupsResponse list,
      Transaction tx) {
    String volume = request.getVolume();
    Transaction all = Calls.unfiltered(tx);
    BackupSnapshot snapshot = snapshot(request, list, false);
    VolumeRun.Builder run =
        VolumeRun.newBuilder().setSourceVolume(RunRequests.source(request).equals(volume) ? "" : RunRequests.source(request))
        .setSpare(VolumeBackup.spareName(volume, STAMP.format(WireTime.instant(operation.getBegan()))))
        .setNodeId(RestoreNode.of(request, all, tx).getId()).setSnapshot(snapshot.getId());
    run.getPlanBuilder().setTarget(list.getTarget());
    long generation = list.getSnapshotsList().stream().mapToLong(SnapshotTags::generation).max().orElse(0);
    // An untagged backup is taken for one of the volume that has its name now.
    String identity = SnapshotTags.identity(snapshot).isEmpty() ? BackedUpVolumes.claim(volume, all).getIdentity()
        : SnapshotTags.identity(snapshot);
    run.setStamp(stamp(run.getSourceVolume().isEmpty() ? identity : "", generation, volume, operation, all));
    return OperationPart.newBuilder().setName(volume).setRun(run).addDownloads(DataSnapshots.download(snapshot, "")).build();
  }

  /**
   * Has a generation above all known ones, including that of a restore whose outcome is unknown.
   *
   * @param identity empty for a new one
   */
  private static VolumeStamp stamp(String identity, long generation, String volume, BackupOperation operation, StoreView all) {
    VolumeBackupState state = RunRequests.state(volume, all);
    long highest = Collections.max(List.of(generation, BackedUpVolumes.claim(volume, all).getGeneration(),
        state.getRun().getStamp().getGeneration(), state.getLastRestore().getStamp().getGeneration()));
    return VolumeStamp.newBuilder().setIdentity(identity.isEmpty() ? operation.getId() : identity).setGeneration(highest + 1)
        .build();
  }

  static OperationPart undo(VolumeBackupRequest request, BackupOperation operation, Transaction tx) {
    Transaction all = Calls.unfiltered(tx);
    String volume = request.getVolume();
    VolumeBackupState state = RunRequests.state(volume, all);
    VolumeClaim undo = request.getSourceVolume().isEmpty() ? state.getUndo() : earlierFiles(request, state, all);
    if (request.getSourceVolume().isEmpty() && !VolumeBackup.canUndo(state)) {
      throw Refusal.failedPrecondition("volume " + volume + " has no restore to undo: replaced files are kept for a day");
    }
    Node node = RestoreNode.of(request.toBuilder().setNodeId(undo.getNodeId()).build(), all, tx);
    // Its snapshot marks a run as a restore. While the last one is checked, the state does not have that yet.
    String snapshot = (VolumeBackup.isRestore(state.getRun()) ? state.getRun() : state.getLastRestore()).getSnapshot();
    return OperationPart.newBuilder().setName(volume).setRun(VolumeRun.newBuilder().setUndo(undo).setNodeId(node.getId())
        .setSpare(undo.getName()).setSnapshot(snapshot)
        .setStamp(stamp(undo.getIdentity(), undo.getGeneration(), volume, operation, all))).build();
  }

  /** The user has named the files, so their stamp is not checked. They continue the volume's identity. */
  private static VolumeClaim earlierFiles(VolumeBackupRequest request, VolumeBackupState state, StoreView all) {
    String name = request.getSourceVolume();
    ReplacedData files = state.getReplacedList().stream()
        .filter(data -> data.getVolume().equals(name) && !name.equals(state.getVolume()) && !data.getDisposable()).findFirst()
        .orElseThrow(() -> Refusal.failedPrecondition("no restore of volume " + state.getVolume() + " has left volume " + name
            + ": see \"swarmctl volume ls --local\""));
    return VolumeClaim.newBuilder().setName(name).setNodeId(files.getNodeId())
        .setIdentity(BackedUpVolumes.claim(state.getVolume(), all).getIdentity()).build();
  }

  static DataRestore.Builder describe(BackupOperation operation, OperationPart part, StoreView view) {
    String nodeId = part.getRun().getNodeId();
    return DataRestore.newBuilder().setName(part.getName()).setRun(BackupOperations.run(operation, part))
        .setNodeName(NodeName.of(view.get(Table.NODE, nodeId), nodeId));
  }
}
