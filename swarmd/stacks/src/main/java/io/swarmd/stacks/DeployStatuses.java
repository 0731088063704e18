package io.swarmd.stacks;

import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackView;
import java.time.Instant;
import java.util.Optional;

/** Reports a deploy while the stack is not what was last submitted, as nobody may be waiting for it. Pure. */
final class DeployStatuses {

  private DeployStatuses() {}

  static Optional<ObjectStatus> of(StackView stack) {
    // The services of a first deploy have statuses of their own.
    return stack.newest().filter(revision -> revision.getBase() != 0).flatMap(revision -> of(stack, revision))
        .map(ObjectStatus.Builder::build);
  }

  private static Optional<ObjectStatus.Builder> of(StackView stack, StackRevision revision) {
    String text = "revision " + revision.getNumber() + ": " + VisibleFields.withoutOutput(RevisionText.detail(revision));
    return switch (revision.getState()) {
      case APPLYING -> Optional.of(revision.getIsOverdue() ? overdue(stack, revision, text)
          : about(stack, StateName.UPDATING.with(Level.PROGRESS, text), revision.getCreatedAt()));
      case RESTORING -> Optional.of(about(stack, StateName.ROLLING_BACK.with(Level.PROGRESS, text), revision.getCreatedAt()));
      case FAILED -> isHandled(stack, revision) ? Optional.empty() : Optional.of(failed(stack, revision, text));
      default -> Optional.empty();
    };
  }

  private static ObjectStatus.Builder overdue(StackView stack, StackRevision revision, String text) {
    ObjectStatus.Builder status = about(stack, StateName.UPDATING.with(Level.WARNING, text), revision.getCreatedAt())
        .setNextStep(NextStep.AWAIT_MIGRATION.text(stack.name()));
    return status.addAlerts(StatusRules.alert(status, "is slow in " + text));
  }

  private static ObjectStatus.Builder failed(StackView stack, StackRevision revision, String text) {
    ObjectStatus.Builder status = about(stack, StateName.FAILED.with(Level.WARNING, text), revision.getEndedAt())
        .setNextStep(nextStep(revision).text(stack.name(), RevisionText.timeBefore(revision)));
    return status.addAlerts(StatusRules.alert(status, "failed in " + text));
  }

  private static NextStep nextStep(StackRevision failed) {
    if (failed.getRestored()) {
      return failed.getMayHaveConverted() ? NextStep.CHECK_CONVERTED_DATA : NextStep.CONFIRM_RESTORE;
    }
    if (StackRecord.isRestore(failed)) {
      return NextStep.UNDO_RESTORE;
    }
    return RevisionText.needsEarlierData(failed) ? NextStep.RESTORE_CONVERTED_DATA : NextStep.ROLL_BACK_STACK;
  }

  /** Whether somebody has updated or rolled back the failed service since, or the revision has converged after all. */
  private static boolean isHandled(StackView stack, StackRevision revision) {
    Instant end = WireTime.instant(revision.getEndedAt());
    return stack.service(revision.getFailure().getService())
        .filter(service -> WireTime.instant(service.getUpdateStatus().getStartedAt()).isAfter(end)
            || (new ServiceTasks(service, stack.store()).isConverged()
                && Specs.isSameStack(stack.specs(revision.getNumber()), stack.currentSpecs()))).isPresent();
  }

  private static ObjectStatus.Builder about(StackView stack, ObjectStatus.Builder status, Timestamp since) {
    return status.setKind(StatusRules.DEPLOY).setId(StackRecord.id(stack.name())).setName(stack.name()).setStack(stack.name())
        .setSince(since);
  }
}
