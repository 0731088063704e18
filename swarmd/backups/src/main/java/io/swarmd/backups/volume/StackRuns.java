package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackUpStackRequest;
import io.swarmd.api.v1.BackUpStackResponse;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.store.Transaction;
import java.util.function.Function;

/**
 * Stores a backup or a restore test for each volume and directory of a stack.
 *
 * @param all not filtered by the caller's rights
 */
record StackRuns(Transaction all, BackUpStackRequest request, VolumeRun run) {

  BackUpStackResponse backUp() {
    return begin("back up", data -> RunRequests.backUp(all, requestFor(data), data.mode(), run));
  }

  BackUpStackResponse test() {
    return begin("test", data -> RunRequests.test(all, requestFor(data), run));
  }

  private VolumeBackupRequest requestFor(StackData data) {
    return VolumeBackupRequest.newBuilder().setVolume(data.name()).setTarget(request.getTarget()).build();
  }

  private BackUpStackResponse begin(String verb, Function<StackData, VolumeRun> start) {
    BackUpStackResponse.Builder response = BackUpStackResponse.newBuilder();
    for (StackData data : StackData.ofStack(request.getStack(), all)) {
      if (data.omission().isEmpty() || BackedUpVolumes.labeledPlan(data.name(), all).isPresent()) {
        response.putRuns(data.name(), start.apply(data));
      } else if (!data.isExcluded()) {
        response.addWarnings(VolumeNames.describe(data.name()) + " is not backed up: " + data.omission().get());
      }
    }
    if (response.getRunsCount() == 0) {
      throw Refusal.failedPrecondition("stack " + request.getStack() + " has no data to " + verb
          + ": see \"swarmctl backup ls\"");
    }
    return response.build();
  }
}
