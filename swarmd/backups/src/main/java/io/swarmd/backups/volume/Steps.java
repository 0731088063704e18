package io.swarmd.backups.volume;

import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;

/** The transitions of one kind of operation (docs/reference/volume-backups.md, "Steps"). Pure. */
sealed interface Steps permits BackupSteps, RestoreSteps, TestSteps, UpkeepSteps {

  static Steps of(Operation operation) {
    return switch (operation.data().getKind()) {
      case BACKUP -> new BackupSteps(operation);
      case RESTORE -> new RestoreSteps(operation);
      case TEST -> new TestSteps(operation);
      case UPKEEP, UNRECOGNIZED -> new UpkeepSteps(operation);
    };
  }

  /** Leaves WAIT, or says what it waits for. No other operation is in its way. */
  void begin();

  /** Adds what the node needs for this step. */
  void request(Job job, VolumeStepCall.Builder call);

  /** Takes the result of one part, which the node has not reported as failed. */
  void record(OperationPart.Builder part, VolumeStepAnswer answer);

  /** Moves on once no part has work left in the step. */
  void next();
}
