package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackUpStackRequest;
import io.swarmd.api.v1.BackUpStackResponse;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.Transaction;
import java.util.function.Function;

/**
 * Stores a backup or a restore test for each volume and directory of a stack.
 *
 * @param all not filtered by the caller's rights
 */
record StackRuns(Transaction all, BackUpStackRequest request, VolumeRun run) {

  /** A static site may have only images, for which the client then waits. */
  BackUpStackResponse backUp() {
    BackUpStackResponse begun = begin(data -> RunRequests.backUp(all, requestFor(data), data.mode(), run));
    return DataProtections.ofImages(request.getStack(), false, all).isEmpty() ? requireRuns(begun, "back up") : begun;
  }

  BackUpStackResponse test() {
    return requireRuns(begin(data -> RunRequests.test(all, requestFor(data), run)), "test");
  }

  private VolumeBackupRequest requestFor(StackData data) {
    return VolumeBackupRequest.newBuilder().setVolume(data.name()).setTarget(request.getTarget()).build();
  }

  private BackUpStackResponse begin(Function<StackData, VolumeRun> start) {
    BackUpStackResponse.Builder response = BackUpStackResponse.newBuilder();
    for (StackData data : StackData.ofStack(request.getStack(), all)) {
      if (data.omission().isEmpty() || BackedUpVolumes.labeledPlan(data.name(), all).isPresent()) {
        response.putRuns(data.name(), start.apply(data));
      } else if (!data.isExcluded()) {
        response.addWarnings(VolumeNames.describe(data.name()) + " is not backed up: " + data.omission().get());
      }
    }
    return response.build();
  }

  private BackUpStackResponse requireRuns(BackUpStackResponse begun, String verb) {
    if (begun.getRunsCount() == 0) {
      throw Refusal.failedPrecondition("stack " + request.getStack() + " has no data to " + verb
          + ": see \"swarmctl backup ls\"");
    }
    return begun;
  }
}
