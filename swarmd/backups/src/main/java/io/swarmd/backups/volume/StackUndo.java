package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.Homes;
import io.swarmd.store.stack.StoredStacks;
import java.util.Comparator;
import java.util.List;

/**
 * Puts back the data and the services that the last restore of a stack has replaced. Pure.
 *
 * @param data the names of the stack's volumes and directories
 */
record StackUndo(StackRestore request, List<String> data) {

  /** A user who repeats an interrupted command expects the undo to return the original files. */
  static List<String> warningsBeforeRestore(List<VolumeBackupRequest> requests, StoreView view) {
    return requests.stream().flatMap(request -> BackedUpVolumes.state(request.getVolume(), view).stream())
        .filter(state -> VolumeBackup.canUndo(state) && !state.getLastRestore().hasUndo()
            && !state.getUndo().getName().equals(state.getVolume()))
        .map(state -> VolumeNames.describe(state.getVolume()) + " was restored already. After this restore, its files from "
            + "before that one need \"swarmctl volume restore " + state.getVolume() + " --undo --from "
            + state.getUndo().getName() + "\"").toList();
  }

  private String stack() {
    return request.request().getStack();
  }

  RestoreStackResponse begin(BackupOperation created, Transaction tx) {
    Transaction all = Calls.unfiltered(tx);
    endCheck(created, all);
    List<VolumeBackupState> restored = restoredTogether(all);
    requireSameNodes(restored, all);
    List<VolumeBackupRequest> requests = restored.stream().filter(VolumeBackup::canUndo)
        .map(state -> VolumeBackupRequest.newBuilder().setVolume(state.getVolume()).build()).toList();
    requests.forEach(request.rights()::requireFiles);
    ServicesChoice services = servicesBefore(restored.getFirst().getLastRestore().getId(), all);
    RestoreStackResponse.Builder response = request.response(services);
    BackupOperation.Builder undo = request.withServices(created, services, all).toBuilder();
    requests.forEach(one -> undo.addParts(RestoreRequests.undo(one, created, tx)));
    RunRequests.begin(undo.build(), all);
    undo.getPartsList().forEach(part -> response.addRestores(RestoreRequests.describe(created, part, all)));
    return response.build();
  }

  /** Nobody has to wait for the check of a restore to fail. */
  private void endCheck(BackupOperation undo, Transaction all) {
    BackupRecords records = new BackupRecords(all, WireTime.instant(undo.getBegan()));
    VolumeRuns.ofStack(stack(), all).stream().filter(restore -> restore.getStep() == Step.VERIFY)
        .forEach(restore -> records.edit(restore).end());
    records.storeIn(all);
  }

  private ServicesChoice servicesBefore(String restoreId, StoreView view) {
    ServicesChoice current = ServicesChoice.current(stack(), "the data before the last restore");
    StackHistory history = StoredStacks.history(view, stack()).orElse(StackHistory.getDefaultInstance());
    long base = StackRecord.requestedBy(history, restoreId).map(StackRevision::getBase).orElse(0L);
    return request.keepsServices() || base == 0 ? current : current.withRevision(base, view);
  }

  private List<VolumeBackupState> restoredTogether(StoreView view) {
    List<VolumeBackupState> states = data.stream().flatMap(name -> BackedUpVolumes.state(name, view).stream()).toList();
    VolumeRun last = states.stream().filter(VolumeBackup::canUndo).map(VolumeBackupState::getLastRestore)
        .max(Comparator.comparing(restore -> WireTime.instant(restore.getBegan())))
        .filter(restore -> restore.getStep() == Step.SWAP && restore.getError().isEmpty()).orElseThrow(() ->
            Refusal.failedPrecondition("stack " + stack() + " has no restore to undo: replaced files are kept for a day"));
    return states.stream()
        .filter(state -> state.getLastRestore().getId().equals(last.getId()) && state.getLastRestore().getError().isEmpty())
        .toList();
  }

  /** An undo must neither reverse a later move unnoticed, nor leave the data of a task on two nodes. */
  private static void requireSameNodes(List<VolumeBackupState> restored, StoreView view) {
    String byHand = ". \"swarmctl volume restore --undo NAME\" and \"swarmctl volume home NAME NODE\" return data one by one";
    for (VolumeBackupState state : restored) {
      String described = VolumeNames.describe(state.getVolume());
      String node = state.getLastRestore().getNodeId();
      Homes.named(state.getVolume(), view).filter(home -> !home.isForgotten() && !home.nodeId().equals(node)).ifPresent(home -> {
        throw Refusal.failedPrecondition(described + " has moved to " + home.nodeName() + " since the restore" + byHand);
      });
      if (!VolumeBackup.canUndo(state) && restored.stream().anyMatch(other -> leaves(node, other))) {
        throw Refusal.failedPrecondition(described + " cannot return to its earlier node with the other data" + byHand);
      }
    }
  }

  private static boolean leaves(String node, VolumeBackupState state) {
    return VolumeBackup.canUndo(state) && state.getLastRestore().getNodeId().equals(node)
        && !state.getUndo().getNodeId().equals(node);
  }
}
