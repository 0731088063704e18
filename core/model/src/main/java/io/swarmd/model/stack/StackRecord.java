package io.swarmd.model.stack;

import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevisionOrBuilder;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The resource with a stack's history. Specs may hold passwords, so each revision has them in an internal secret. Pure. */
public final class StackRecord {

  public static final String KIND = "swarmd.stack";
  public static final Extension EXTENSION = InternalResources.extension(KIND, "Revisions of stacks, kept by managers");
  public static final String CONTENT_PREFIX = InternalSecrets.PREFIX + "revision.";

  private StackRecord() {}

  public static String id(String stack) {
    return KIND + "." + stack;
  }

  public static String contentId(String stack, long revision) {
    return CONTENT_PREFIX + stack + "." + revision;
  }

  /** Empty for another kind of resource, and for an unreadable one. */
  public static Optional<StackHistory> of(Resource resource) {
    if (!resource.getKind().equals(KIND)) {
      return Optional.empty();
    }
    return UnreadableRecordException.skipping(
        () -> InternalResources.read(Optional.of(resource), StackHistory.getDefaultInstance()));
  }

  /** Whether the stack has not opted out of verification. */
  public static boolean isVerified(StackHistory history) {
    return !history.hasVerify() || history.getVerify().getValue();
  }

  public static boolean isActive(StackRevision revision) {
    return switch (revision.getState()) {
      case APPLYING, WATCHING, RESTORING -> true;
      case SUCCEEDED, FAILED, SUPERSEDED, RECORDED, UNRECOGNIZED -> false;
    };
  }

  /** The revision that managers work on. It is the newest. */
  public static Optional<StackRevision> active(StackHistory history) {
    return history.getRevisionsList().stream().filter(StackRecord::isActive).findFirst();
  }

  /** The revision that the services had at this time, as far as the history goes back. */
  public static Optional<StackRevision> runningAt(StackHistory history, Instant time) {
    return history.getRevisionsList().reversed().stream()
        .filter(revision -> !WireTime.instant(revision.getCreatedAt()).isAfter(time)).findFirst()
        .flatMap(revision -> revision.getRestored() ? find(history, revision.getBase()) : Optional.of(revision));
  }

  public static Optional<StackRevision> find(StackHistory history, long number) {
    return history.getRevisionsList().stream().filter(revision -> revision.getNumber() == number).findFirst();
  }

  public static Optional<DeployStep> step(StackRevision revision, String service) {
    return revision.getStepsList().stream().filter(step -> step.getName().equals(service)).findFirst();
  }

  /** The ids of the secrets and configs that the active revision may still write, also to undo itself. */
  public static List<String> filesInProgress(StackHistory history) {
    return active(history).stream()
        .flatMap(revision -> Stream.concat(Stream.of(revision), find(history, revision.getBase()).stream()))
        .flatMap(revision -> revision.getFilesList().stream()).toList();
  }

  /** The ids of the secrets and configs that kept revisions refer to. */
  public static List<String> files(StackHistory history) {
    return history.getRevisionsList().stream().flatMap(revision -> revision.getFilesList().stream()).distinct().toList();
  }

  /** Whether it returns to earlier services: by a rollback, or with a restore. */
  public static boolean goesBack(StackRevisionOrBuilder revision) {
    return revision.getRollbackTo() != 0 || isRestore(revision);
  }

  /** Whether it came with restored data. All its services start together then. */
  public static boolean isRestore(StackRevisionOrBuilder revision) {
    return !revision.getRestores().isEmpty();
  }

  /** The revision that a request with this id has stored. */
  public static Optional<StackRevision> requestedBy(StackHistory history, String requestId) {
    return history.getRevisionsList().stream()
        .filter(revision -> !requestId.isEmpty() && revision.getRequestId().equals(requestId)).findFirst();
  }
}
