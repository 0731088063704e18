package io.swarmd.model.stack;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DiffStackResponse;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.history.SpecDifference;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;

/** Describes revisions in the same words for all clients. Pure. */
public final class RevisionText {

  private RevisionText() {}

  public static String state(StackRevision revision) {
    return revision.getState().name().toLowerCase(Locale.ROOT);
  }

  public static String changes(StackRevision revision) {
    if (revision.getRollbackTo() == 0) {
      return revision.getChanges();
    }
    return "rollback to " + revision.getRollbackTo() + (revision.getChanges().isEmpty() ? "" : ": " + revision.getChanges());
  }

  /** What it waits for, or why it ended as it did. */
  public static String detail(StackRevision revision) {
    if (revision.hasFailure()) {
      return revision.getFailure().getMessage() + (revision.getRestored() ? "; " + restoration(revision) : "");
    }
    return revision.getWaitMessage().isEmpty() && !revision.getWaitsFor().isEmpty() ? "waiting for " + revision.getWaitsFor()
        : revision.getWaitMessage();
  }

  /** Images are checked before any service is written. */
  private static String restoration(StackRevision failed) {
    boolean wroteNothing = failed.getFailure().getReason() == DeployFailure.Reason.IMAGE_MISSING;
    return (wroteNothing ? "kept revision " : "restored revision ") + failed.getBase();
  }

  /** Empty unless a verified deploy cannot keep the old tasks of this service serving. */
  public static Optional<String> noOverlap(DeployStep step) {
    if (step.getNoOverlapReason().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of("Service " + step.getName() + (step.getVerified() ? " stops before its new version starts: "
        : " is not verified: ") + step.getNoOverlapReason());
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
