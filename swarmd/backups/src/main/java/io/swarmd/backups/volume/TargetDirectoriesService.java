package io.swarmd.backups.volume;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.FolderCall;
import io.swarmd.api.v1.ImageBackup;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.TargetFoldersGrpc;
import io.swarmd.api.v1.UseFolderRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.backups.target.Targets;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.identity.Caller;
import io.swarmd.model.backup.ImageBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.backup.VolumeRuns;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Calls the node that has a target's directory, for this manager and for nodes that back up or restore. On every manager. */
public final class TargetDirectoriesService extends TargetFoldersGrpc.TargetFoldersImplBase {

  /** Enough for one part over a slow link. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

  private final Store store;
  private final NodeRpc nodes;

  public TargetDirectoriesService(Store store, NodeRpc nodes) {
    this.store = store;
    this.nodes = nodes;
  }

  @Override
  public void useFolder(UseFolderRequest request, StreamObserver<FolderAnswer> observer) {
    if (request.getVolume().isEmpty() || request.getTarget().isEmpty()) {
      observer.onError(Status.INVALID_ARGUMENT.withDescription("volume and target are required").asRuntimeException());
      return;
    }
    String caller = Caller.current().nodeId();
    // A follower may not know of the run yet.
    targetFor(request, caller, store.view()).map(CompletableFuture::completedFuture)
        .orElseGet(() -> store.readBarrier().thenApply(_ -> targetFor(request, caller, store.view()).orElseThrow(() ->
            Status.PERMISSION_DENIED.withDescription("no backup or restore with this target runs on the node")
                .asRuntimeException())))
        .thenCompose(target -> callNode(target, request.getCall()))
        .whenComplete((answer, failure) -> {
          if (failure == null) {
            observer.onNext(answer);
            observer.onCompleted();
          } else {
            Status status = Status.fromThrowable(failure);
            observer.onError((status.getCode() != Status.Code.UNKNOWN ? status
                : Status.UNAVAILABLE.withDescription("cannot confirm this manager's state with a leader")).asRuntimeException());
          }
        });
  }

  /** Empty unless the caller may use the target now. */
  static Optional<BackupTarget> targetFor(UseFolderRequest request, String caller, StoreView view) {
    if (runs(request.getVolume(), view).noneMatch(run -> run.getNodeId().equals(caller)
        && run.getPlan().getTarget().equals(request.getTarget()))) {
      return Optional.empty();
    }
    return Targets.named(request.getTarget(), view).filter(target -> !target.getNodeId().isEmpty())
        .filter(target -> !target.getReadOnly() || onlyReads(request.getCall()));
  }

  /** Those of the volume come first, so that most calls read no others. Upkeep and the images of a restore have no volume. */
  private static Stream<VolumeRun> runs(String volume, StoreView view) {
    Stream<VolumeRun> own = ImageBackupRecord.isHost(volume)
        ? ImageBackupRecord.read(view.get(Table.RESOURCE, ImageBackupRecord.ID)).stream().map(ImageBackup::getRun)
        : VolumeRuns.state(volume, view).stream().map(VolumeBackupState::getRun);
    return Stream.concat(own, Stream.of(view).flatMap(all -> VolumeRuns.active(all).stream())
        .filter(operation -> operation.getStep() != Step.WAIT).flatMap(operation -> operation.getPartsList().stream())
        .map(OperationPart::getRun));
  }

  private static boolean onlyReads(FolderCall call) {
    return call.getAction() == FolderCall.Action.READ || call.getAction() == FolderCall.Action.LIST;
  }

  /** For a restic of this manager. Blocks. */
  public FolderAnswer call(BackupTarget target, FolderCall call) throws IOException {
    try {
      return callNode(target, call).join();
    } catch (CompletionException failure) {
      throw new IOException(Status.fromThrowable(failure).getDescription(), failure);
    }
  }

  /** The directory comes from the target, never from the caller. */
  private CompletableFuture<FolderAnswer> callNode(BackupTarget target, FolderCall call) {
    TargetSecrets.Directory directory = TargetSecrets.directory(target).orElseThrow();
    Optional<Node> node = store.view().get(Table.NODE, target.getNodeId());
    String name = "node " + NodeName.of(node, directory.node());
    if (node.filter(known -> !NodeFitness.down(known)).isEmpty()) {
      return CompletableFuture.completedFuture(FolderAnswer.newBuilder()
          .setError(name + (node.isEmpty() ? " was removed: remove the target, and add it again" : " is down")).build());
    }
    return nodes.call(OpenConnection.newBuilder().setNodeId(target.getNodeId())
            .setFolder(call.toBuilder().setFolder(directory.path())).build(), CALL_TIMEOUT)
        .thenApply(answer -> NodeRpc.parse(FolderAnswer.parser(), answer))
        .thenApply(answer -> answer.getError().isEmpty() ? answer
            : answer.toBuilder().setError(name + ": " + answer.getError()).build())
        .exceptionally(failure -> {
          Status status = Status.fromThrowable(failure);
          // Not UNAVAILABLE, because the caller would then avoid this manager.
          throw Status.FAILED_PRECONDITION
              .withDescription(name + ": " + Objects.requireNonNullElse(status.getDescription(), status.getCode()))
              .asRuntimeException();
        });
  }
}
