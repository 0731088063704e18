package io.swarmd.backups.volume;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.v1.BackedUpImage;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.RestoredServices;
import io.swarmd.api.v1.StackManifest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.manifest.Manifests;
import io.swarmd.backups.target.Targets;
import io.swarmd.controlapi.call.Failure;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.StackCopy;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.stack.StoredStacks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Brings the services of a stack along with its restored data. For one {@link OperationRunner}. */
final class ServicesRestore {

  private static final CallPolicy MANAGER_CALL =
      CallPolicy.withTimeout(Duration.ofMinutes(5)).retryAfter(OperationRunner.RETRY, OperationRunner.RETRY);

  private static final Set<Status.Code> TEMPORARY = Set.of(Status.Code.ABORTED, Status.Code.UNAVAILABLE, Status.Code.UNKNOWN);

  private final BackupLoop.Parts parts;
  private final OperationRunner.Loop loop;
  private final Map<String, AsyncCall<VolumeStepAnswer>> images = new HashMap<>();
  /** By whether it is the trial. */
  private final Map<Boolean, AsyncCall<Boolean>> revisions = new HashMap<>();
  /** Read once, so that the switch does not depend on the target. */
  private Optional<Supplier<ByteString>> encrypted = Optional.empty();

  ServicesRestore(BackupLoop.Parts parts, OperationRunner.Loop loop) {
    this.parts = parts;
    this.loop = loop;
  }

  void close() {
    images.values().forEach(AsyncCall::cancel);
    revisions.values().forEach(AsyncCall::cancel);
  }

  /**
   * During the download: fetches their images, and tries them on a copy of the state. Cancels the restore if they are rejected.
   */
  boolean areReady(Operation operation) {
    if (!operation.data().hasServices()) {
      return true;
    }
    if (operation.data().getServices().getImagesCount() > 0) {
      fetchImage(operation);
      return false;
    }
    return write(operation, true, why -> operation.data().setCancelReason(Operation.shortened(why)));
  }

  /** An image that no backup has may still be on a node or in a registry. The trial finds that out. */
  private void fetchImage(Operation operation) {
    RestoredServices.Builder services = operation.data().getServicesBuilder();
    BackedUpImage image = services.getImages(0);
    AsyncCall<VolumeStepAnswer> call = images.computeIfAbsent(image.getHost(), _ -> loop.newCall(OperationRunner.NODE_CALL));
    Optional<BackupTarget> target = BackedUpVolumes.targetOf("", services.getTarget(), operation.view());
    boolean isDone = call.result().orElse(null) instanceof CallResult.Succeeded(VolumeStepAnswer answer) && answer.getDone();
    if (isDone || target.isEmpty() || call.hasFailedFor(OperationRunner.RESPONSE_TIMEOUT, operation.now())) {
      services.removeImages(0);
    } else if (call.isReady()) {
      VolumeRun.Builder run = operation.run(operation.parts().getFirst()).toBuilder();
      run.getPlanBuilder().setTarget(services.getTarget());
      VolumeStepCall request = VolumeStepCall.newBuilder().setVolume(image.getHost()).setImage(image.getImage()).setRun(run)
          .setTarget(target.get()).build();
      call.start(operation.now(), () -> parts.nodes().step(request));
    }
  }

  /** Returns whether it has succeeded. */
  private boolean write(Operation operation, boolean isTrial, Consumer<String> onRejection) {
    AsyncCall<Boolean> call = revisions.computeIfAbsent(isTrial, _ -> loop.newCall(MANAGER_CALL));
    if (call.result().orElse(null) instanceof CallResult.Succeeded<Boolean>) {
      return true;
    }
    if (call.result().orElse(null) instanceof CallResult.Failed(Throwable cause)) {
      Status status = Failure.status(cause);
      if (!TEMPORARY.contains(status.getCode()) || call.hasFailedFor(OperationRunner.RESPONSE_TIMEOUT, operation.now())) {
        onRejection.accept(rejection(String.valueOf(status.getDescription())));
        return false;
      }
    }
    if (call.isReady()) {
      BackupOperation restore = operation.data().build();
      Supplier<StackManifest> manifest = manifest(restore, operation.view());
      call.start(operation.now(), () -> parts.revisions().restore(restore, manifest, isTrial).thenApply(_ -> true));
    }
    return false;
  }

  private static String rejection(String why) {
    return "its services cannot be restored: " + why;
  }

  private Supplier<StackManifest> manifest(BackupOperation restore, StoreView view) {
    RestoredServices services = restore.getServices();
    Supplier<ByteString> stored = encrypted.orElseGet(() -> once(() -> read(services, view)));
    encrypted = Optional.of(stored);
    String source = services.getSourceStack();
    if (source.equals(restore.getStack())) {
      return () -> original(services, stored, view).orElseGet(() -> Manifests.unchanged(source, view));
    }
    Set<String> copied = restore.getPartsList().stream().map(part -> part.getRun().getSourceVolume()).collect(Collectors.toSet());
    return () -> new StackCopy(source, restore.getStack())
        .manifest(original(services, stored, view).orElseGet(() -> Manifests.ofCurrent(source, view)), copied,
            services.getIsOpen());
  }

  /** A failure is not remembered. */
  private static Supplier<ByteString> once(Supplier<ByteString> reader) {
    AtomicReference<ByteString> read = new AtomicReference<>();
    return () -> read.updateAndGet(known -> Objects.requireNonNullElseGet(known, reader));
  }

  private ByteString read(RestoredServices services, StoreView view) {
    BackupTarget target = Targets.named(services.getTarget(), view)
        .orElseThrow(() -> Refusal.failedPrecondition("target " + services.getTarget() + " was removed"));
    return parts.repositories().manifest(target, services.getSnapshot());
  }

  /** Empty for the current services. */
  private static Optional<StackManifest> original(RestoredServices services, Supplier<ByteString> stored, StoreView view) {
    if (!services.getSnapshot().isEmpty()) {
      return Optional.of(ServicesChoice.decrypted(services.getSourceStack(), stored.get(), view));
    }
    return services.getKeptRevision() == 0 ? Optional.empty()
        : Optional.of(Manifests.ofRevision(services.getSourceStack(), services.getKeptRevision(), view));
  }

  private static Optional<StackRevision> revision(Operation operation) {
    return StoredStacks.history(operation.view(), operation.data().getStack())
        .flatMap(history -> StackRecord.requestedBy(history, operation.data().getId()));
  }

  /** The tasks are held until all services are written. */
  void apply(Operation operation) {
    RestoreSteps steps = new RestoreSteps(operation);
    Optional<StackRevision> revision = revision(operation);
    loop.wakeAt(operation.now().plus(OperationRunner.POLL_INTERVAL));
    if (revision.isEmpty()) {
      if (write(operation, false, steps::giveUp) && StoredStacks.services(operation.view(), operation.data().getStack()).isEmpty()
          && operation.now().isAfter(WireTime.instant(operation.data().getStepBegan()).plus(OperationRunner.RETRY))) {
        // The stack was removed meanwhile, and its history with it.
        operation.end();
      }
    } else if (revision.get().getStepsList().stream().noneMatch(step -> step.getProgress() == DeployStep.Progress.PENDING)) {
      operation.data().addAllWarnings(revision.get().getNotesList());
      operation.enter(Step.VERIFY, _ -> false);
    } else if (revision.get().hasFailure() && hasReverted(revision.get())) {
      steps.giveUp(rejection(revision.get().getFailure().getMessage()));
    }
  }

  /** A failed revision first waits for a service once it has undone its writes. */
  private static boolean hasReverted(StackRevision failed) {
    return !StackRecord.isActive(failed)
        || (failed.getState() == StackRevision.State.RESTORING && !failed.getWaitsFor().isEmpty());
  }

  void verify(Operation operation) {
    Optional<StackRevision> revision = revision(operation).filter(found -> found.getState() != StackRevision.State.SUPERSEDED);
    if (operation.data().getServices().getUnverified()) {
      operation.end();
    } else if (revision.isEmpty() || operation.isCancelled()) {
      operation.data().addWarnings("the restored services were not checked, as another command came first");
      operation.end();
    } else if (revision.get().hasFailure()) {
      operation.data()
          .setError(Operation.shortened("the restored stack does not work: " + revision.get().getFailure().getMessage()));
      operation.end();
    } else if (revision.get().getState() == StackRevision.State.APPLYING) {
      operation.data().setProgress(Operation.shortened(RevisionText.detail(revision.get())));
      loop.wakeAt(operation.now().plus(OperationRunner.POLL_INTERVAL));
    } else {
      operation.end();
    }
  }
}
