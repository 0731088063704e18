package io.swarmd.model.stack;

import com.google.protobuf.Timestamp;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DiffStackResponse;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;

/** Describes revisions in the same words for all clients. Pure. */
public final class RevisionText {

  private RevisionText() {}

  public static String state(StackRevision revision) {
    return revision.getUnverified() ? "unverified" : revision.getState().name().toLowerCase(Locale.ROOT);
  }

  public static String changes(StackRevision revision) {
    if (!StackRecord.goesBack(revision)) {
      return revision.getChanges();
    }
    String origin =
        StackRecord.isRestore(revision) ? "restore of " + revision.getRestores() : "rollback to " + revision.getRollbackTo();
    return origin + (revision.getChanges().isEmpty() ? "" : ": " + revision.getChanges());
  }

  /** What it waits for, or why it ended as it did. */
  public static String detail(StackRevision revision) {
    if (revision.hasFailure()) {
      return revision.getFailure().getMessage() + (revision.getRestored() ? "; " + restoration(revision) : "");
    }
    if (!StackRecord.isActive(revision)) {
      List<String> remarks = new ArrayList<>(revision.getWarningsList());
      if (revision.getRolledBackBy() != 0) {
        remarks.addFirst("rolled back by revision " + revision.getRolledBackBy());
      }
      return String.join("; ", remarks);
    }
    return revision.getWaitMessage().isEmpty() && !revision.getWaitsFor().isEmpty() ? "waiting for " + revision.getWaitsFor()
        : revision.getWaitMessage();
  }

  /** Whether a rollback of the code cannot help: managers have tried that, and the data may be the cause. */
  public static boolean needsEarlierData(StackRevision failed) {
    return failed.getMayHaveConverted() && failed.getOldVersionFails();
  }

  /** For {@code stack restore --at}: no backup up to this time has the data of the revision. */
  public static String timeBefore(StackRevision revision) {
    return Instant.ofEpochSecond(revision.getCreatedAt().getSeconds()).toString();
  }

  private static String restoration(StackRevision failed) {
    return (wroteNothing(failed) ? "kept revision " : "restored revision ") + failed.getBase();
  }

  /** Images, nodes, and the routes of services that keep their tasks are checked first. Later checks of ports name their task. */
  private static boolean wroteNothing(StackRevision failed) {
    DeployFailure failure = failed.getFailure();
    boolean isBrokenRoute = failure.getDeclaredPort() != 0 && failure.getTaskId().isEmpty();
    return isBrokenRoute || failure.getReason() == DeployFailure.Reason.IMAGE_MISSING
        || failure.getReason() == DeployFailure.Reason.CANNOT_RUN;
  }

  /** Empty unless a verified deploy cannot keep the old tasks of this service serving. */
  public static Optional<String> noOverlap(DeployStep step) {
    if (step.getNoOverlapReason().isEmpty()) {
      return Optional.empty();
    }
    String method = step.getStartsFirst() ? "gets traffic before it is verified" : "stops before its new version starts";
    return Optional.of("Service " + step.getName() + " " + (step.getVerified() ? method : "is not verified") + ": "
        + step.getNoOverlapReason());
  }

  /** What the deploy has checked; empty unless it has replaced the tasks of this service and verified them. */
  public static Optional<String> checked(DeployStep step) {
    return step.getChecksCount() == 0 || step.getProgress() != DeployStep.Progress.DONE ? Optional.empty()
        : Optional.of("Checked " + step.getName() + ": " + String.join("; ", step.getChecksList()));
  }

  /** How long the new version of a service ran before the deploy failed; empty if it was not verified, or never started. */
  public static Optional<String> exposure(StackRevision failed, DeployStep step) {
    if (!step.getVerified() || !step.hasStartedAt() || !failed.getFailure().hasAt()) {
      return Optional.empty();
    }
    Timestamp failure = failed.getFailure().getAt();
    if (step.getOverlaps()) {
      return Optional.of("The new version of " + step.getName() + (step.hasDoneAt()
          ? " had traffic for " + between(step.getDoneAt(), failure) + "."
          : " ran next to the old one for up to " + between(step.getStartedAt(), failure) + ", without traffic."));
    }
    return Optional.of("Service " + step.getName() + " was down or ran the new version for "
        + (failed.getRestored() ? between(step.getStartedAt(), failed.getEndedAt()) + "."
            : between(step.getStartedAt(), failure) + " before the deploy failed."));
  }

  private static String between(Timestamp start, Timestamp end) {
    Duration time = Duration.between(WireTime.instant(start), WireTime.instant(end));
    return Durations.format(Duration.ofSeconds(Math.max(1, Math.ceilDiv(time.toMillis(), 1000))));
  }

  /** How to deploy a version that the verification has rejected wrongly. */
  public static Optional<String> wayOut(StackRevision failed) {
    String optOut = "deploy " + failed.getFailure().getService() + " unverified, with the label " + DeployLabels.VERIFY
        + "=false.";
    String accept = "If this change is intended, "
        + (failed.getAcceptsChanges() || failed.getRollbackTo() != 0 ? optOut : "deploy with --accept-changes.");
    int port = failed.getFailure().getDeclaredPort();
    // Accepted changes still need the declared ports.
    String fixPort = "Clients use port " + port + ": listen on 0.0.0.0:" + port + ", not on localhost, or change the port in the "
        + "service's ports or route.";
    boolean isVerified = StackRecord.step(failed, failed.getFailure().getService()).filter(DeployStep::getVerified).isPresent();
    return Optional.ofNullable(switch (failed.getFailure().getReason()) {
      case NOT_SERVING -> (port == 0 ? accept : fixPort)
          + (wroteNothing(failed) ? " If it opens that port later, deploy with --accept-changes."
              : " If it needs longer to start, set the label " + DeployLabels.TIMEOUT + ".");
      case ERROR_BURST -> accept;
      case TASK_EXITED -> isVerified ? "Fix the cause and deploy again. If the exit is intended, " + optOut : null;
      default -> null;
    });
  }

  /** @param compare finds the differences of a service that both revisions have */
  public static List<SpecDifference> differences(DiffStackResponse.Change service,
      BiFunction<ServiceSpec, ServiceSpec, List<SpecDifference>> compare) {
    if (service.hasBefore() && service.hasAfter()) {
      return compare.apply(service.getBefore(), service.getAfter());
    }
    return List.of(new SpecDifference("service", service.hasBefore() ? "present" : "absent",
        service.hasAfter() ? "present" : "absent", true));
  }
}
