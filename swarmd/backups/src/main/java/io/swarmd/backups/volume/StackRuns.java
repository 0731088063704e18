package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackUpStackRequest;
import io.swarmd.api.v1.BackUpStackResponse;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.Transaction;

/**
 * Stores a backup or a restore test of all volumes and directories of a stack.
 *
 * @param all not filtered by the caller's rights
 */
record StackRuns(Transaction all, BackUpStackRequest request, BackupOperation created) {

  BackUpStackResponse begin() {
    boolean isTest = created.getKind() == Kind.TEST;
    BackUpStackResponse.Builder response = BackUpStackResponse.newBuilder();
    BackupOperation.Builder operation = created.toBuilder().setStack(request.getStack());
    for (StackData data : StackData.ofStack(request.getStack(), all)) {
      VolumeBackupRequest one = VolumeBackupRequest.newBuilder().setVolume(data.name()).setTarget(request.getTarget()).build();
      if (data.reasonLeftOut().isEmpty()) {
        OperationPart part = isTest ? RunRequests.test(one, all) : RunRequests.backup(one, data.mode(), all);
        operation.addParts(part);
        response.putRuns(data.name(), BackupOperations.run(created, part));
      } else if (!data.isExcluded()) {
        response.addWarnings(VolumeNames.describe(data.name()) + " is not backed up: " + data.reasonLeftOut().get());
      }
    }
    if (operation.getPartsCount() > 0) {
      RunRequests.begin(operation.build(), all);
    } else if (isTest || DataProtections.ofImages(request.getStack(), false, all).isEmpty()) {
      // A static site may have only images, for which the client then waits.
      throw Refusal.failedPrecondition("stack " + request.getStack() + " has no data to " + (isTest ? "test" : "back up")
          + ": see \"swarmctl backup ls\"");
    }
    return response.build();
  }
}
