package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Builds the leader's request for the current step of a run. Pure. */
final class StepRequests {

  private StepRequests() {}

  static VolumeStepCall of(VolumeBackupState.Builder state, Node node, StoreView view, Instant now) {
    String volume = state.getVolume();
    VolumeRun run = state.getRun();
    VolumeStepCall.Builder call = VolumeStepCall.newBuilder().setVolume(volume).setSwarmId(BackedUpVolumes.swarmId(view))
        .setRun(run).setClaim(Runs.claim(volume, view));
    StackData data = StackData.of(volume, view);
    call.setStack(data.stack()).putAllVolumeOptions(data.bindOptions());
    BackedUpVolumes.target(volume, run, view)
        .filter(target -> VolumeBackup.isRestore(run) || run.getIsTest() || !target.getReadOnly()).ifPresent(call::setTarget);
    VolumeTasks.of(volume, node.getId(), view).forDump().ifPresent(task -> call.setTaskId(task.getId()));
    if (run.getStep() == Step.SAVE && run.hasStopDeadline()) {
      Instant deadline = WireTime.instant(run.getStopDeadline());
      call.setDowntimeLeft(WireTime.span(now.isBefore(deadline) ? Duration.between(now, deadline) : Duration.ZERO));
    } else if (run.getStep() == Step.SAVE && BackupLabels.pausesTasks(run.getPlan()) && !data.stack().isEmpty()) {
      StackData.ofStack(data.stack(), view).stream().filter(other -> !other.name().equals(volume))
          .forEach(other -> sameMoment(other, run).ifPresent(call::addTogether));
    } else if (run.getIsTest()) {
      call.clearTaskId();
      VolumeTasks.of(volume, node.getId(), view).forTest().ifPresent(task -> call.setTaskId(task.getId())
          .setTest(RestoreTestRequests.of(task, view)));
    } else if (run.getStep() == Step.TIDY) {
      Reviews.request(call, state, view, now);
    }
    return call.build();
  }

  /** Runs that a schedule or a command starts together have the same id. */
  private static Optional<VolumeStepCall> sameMoment(StackData other, VolumeRun run) {
    VolumeClaim claim = Runs.claim(other.name(), other.view());
    return BackedUpVolumes.state(other.name(), other.view()).map(VolumeBackupState::getRun)
        .filter(its -> its.getId().equals(run.getId()) && its.getStep() != Step.TIDY && BackupLabels.pausesTasks(its.getPlan())
            && claim.getNodeId().equals(run.getNodeId()))
        .map(its -> VolumeStepCall.newBuilder().setVolume(other.name()).setRun(its).setClaim(claim).build());
  }
}
