package io.swarmd.backups.volume;

import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Table;
import io.swarmd.store.backup.VolumeRuns;
import java.time.Duration;
import java.util.List;

/** The transitions of a target's upkeep, which follows its backups when no other operation uses it. Pure. */
record UpkeepSteps(Operation operation) implements Steps {

  /** A script's next command should not find the repository locked. */
  private static final Duration DELAY = Duration.ofSeconds(15);

  /** @param nodeId of a node that has just used the target, and so may have its keys */
  static void schedule(String target, String nodeId, Operation backup) {
    boolean isScheduled = VolumeRuns.active(backup.view()).stream().anyMatch(other -> other.getKind() == Kind.UPKEEP
        && other.getStep() == Step.WAIT && other.getParts(0).getRun().getPlan().getTarget().equals(target));
    if (!isScheduled) {
      String id = "upkeep-" + SlotVolumes.hash(target) + "-" + backup.data().getId();
      BackupOperation.Builder upkeep = Operation.create(Kind.UPKEEP, id, "", backup.now().plus(DELAY)).setIsScheduled(true);
      upkeep.addPartsBuilder().getRunBuilder().setNodeId(nodeId).getPlanBuilder().setTarget(target);
      backup.records().edit(upkeep.build());
    }
  }

  private String target() {
    return operation.parts().getFirst().getRun().getPlan().getTarget();
  }

  /** Those of all volumes, as a snapshot may have several. */
  private List<VolumeBackupState> states() {
    return BackedUpVolumes.states(operation.view()).stream().filter(state -> state.containsReviews(target())).toList();
  }

  @Override
  public void begin() {
    operation.enter(Step.TIDY, _ -> !states().isEmpty());
  }

  @Override
  public void request(Job job, VolumeStepCall.Builder call) {
    List<VolumeBackupState> states = states();
    call.clearParts().setCheckRepository(Reviews.isCheckDue(target(), states, operation.now()));
    for (VolumeBackupState state : states) {
      BackupReview review = Reviews.of(state, target());
      Timestamp homeCreated = operation.view().get(Table.RESOURCE, Home.id(state.getVolume()))
          .map(home -> home.getMeta().getCreatedAt()).orElse(WireTime.timestamp(operation.now()));
      call.addPartsBuilder().setVolume(state.getVolume()).setAcceptedUntil(review.getAcceptedUntil()).setHomeCreated(homeCreated)
          .getRunBuilder().getPlanBuilder().setKeep(state.getPlan().getKeep());
      call.setHasLeftovers(call.getHasLeftovers() || review.getHasLeftovers());
    }
  }

  /** Also takes an error, as the findings before it count. */
  @Override
  public void record(OperationPart.Builder part, VolumeStepAnswer answer) {
    if (operation.isCancelled()) {
      return;
    }
    for (VolumeBackupState known : states()) {
      VolumeBackupState.Builder state = operation.records().state(known.getVolume());
      String error = Reviews.recordUpkeep(state, target(), answer, operation.now());
      VolumeRun last = state.getLastBackup();
      boolean hasSucceeded = last.getError().isEmpty() || last.getStep() == Step.TIDY;
      if (hasSucceeded && last.getPlan().getTarget().equals(target()) && !last.getError().equals(error)) {
        state.getLastBackupBuilder().setStep(Step.TIDY).setError(Operation.shortened(error));
      }
    }
  }

  @Override
  public void next() {
    operation.end();
  }
}
