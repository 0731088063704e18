package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.OperationPartOrBuilder;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/** An operation while a decision changes it, with the transitions that all kinds have. */
record Operation(BackupOperation.Builder data, BackupRecords records) {

  private static final int MAX_ERROR_LENGTH = 500;

  static BackupOperation.Builder create(Kind kind, String id, String stack, Instant began) {
    return BackupOperation.newBuilder().setKind(kind).setId(id).setStack(stack).setBegan(WireTime.timestamp(began))
        .setStepBegan(WireTime.timestamp(began));
  }

  static String shortened(String error) {
    return error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH));
  }

  StoreView view() {
    return records.view();
  }

  Instant now() {
    return records.now();
  }

  Step step() {
    return data.getStep();
  }

  boolean isCancelled() {
    return !data.getCancelReason().isEmpty();
  }

  boolean isOlderThan(Duration age) {
    return now().isAfter(WireTime.instant(data.getBegan()).plus(age));
  }

  List<OperationPart.Builder> parts() {
    return data.getPartsBuilderList();
  }

  /** The parts that have not failed. */
  List<OperationPart.Builder> live() {
    return parts().stream().filter(part -> !BackupOperations.hasFailed(part)).toList();
  }

  /** The parts with work left in this step. */
  List<OperationPart.Builder> open() {
    return live().stream().filter(part -> !part.getDone()).toList();
  }

  VolumeRun run(OperationPartOrBuilder part) {
    return BackupOperations.run(data, part);
  }

  VolumeBackupState.Builder state(OperationPartOrBuilder part) {
    return records.state(part.getName());
  }

  /** @param concerns whether the step has work for a part */
  void enter(Step step, Predicate<OperationPartOrBuilder> concerns) {
    data.setStep(step).setStepBegan(WireTime.timestamp(now())).clearProgress();
    live().forEach(part -> part.setDone(!concerns.test(part)));
  }

  void fail(OperationPart.Builder part, String error) {
    part.getRunBuilder().setError(shortened(error)).setStep(step());
  }

  /** Without the word of its node, so the step may have taken effect. */
  void abandon(OperationPart.Builder part, String reason) {
    fail(part, reason);
    part.getRunBuilder().setOutcomeUnknown(step() == Step.SAVE || step() == Step.SWAP || step() == Step.SWAP_BACK);
  }

  void setUnreachable(OperationPart.Builder part, boolean isUnreachable) {
    if (!isUnreachable) {
      part.getRunBuilder().clearUnreachableSince();
    } else if (!part.getRun().hasUnreachableSince()) {
      part.getRunBuilder().setUnreachableSince(WireTime.timestamp(now()));
    }
  }

  /** Ends it, and records the result of each part in the state of its volume. */
  void end() {
    data.setEnded(WireTime.timestamp(now())).clearProgress();
    switch (data.getKind()) {
      case BACKUP -> new BackupSteps(this).recordEnd();
      case RESTORE -> new RestoreSteps(this).recordEnd();
      case TEST -> parts().forEach(part -> state(part).setLastTest(run(part)));
      case UPKEEP, UNRECOGNIZED -> { }
    }
  }

  /** Ends it while no node works on it. */
  void endWith(String error) {
    live().forEach(part -> fail(part, error));
    end();
  }
}
