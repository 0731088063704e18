package io.swarmd.dispatcher.data;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.CheckOldCopyRequest;
import io.swarmd.api.v1.CheckOldCopyResponse;
import io.swarmd.api.v1.ImageBytes;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeMovesGrpc;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.dispatcher.image.OwnTask;
import io.swarmd.identity.Caller;
import io.swarmd.model.data.DataHome;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.PinnedVolume;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The VolumeMoves service, on every manager. */
public final class VolumeMovesService extends VolumeMovesGrpc.VolumeMovesImplBase {

  private final Store store;
  private final NodeRpc nodes;

  public VolumeMovesService(Store store, NodeRpc nodes) {
    this.store = store;
    this.nodes = nodes;
  }

  @Override
  public void read(ReadVolumeRequest request, StreamObserver<ImageBytes> observer) {
    StoreView view = store.view();
    try {
      Task task = OwnTask.require(request.getTaskId(), Caller.current().nodeId(), view);
      VolumeCall call = callFor(task, request.getMount(), view);
      // Not UNAVAILABLE, because the reader would then avoid this manager.
      nodes.stream(OpenConnection.newBuilder().setNodeId(task.getCopyFromNodeId()).setVolume(call).build(),
          (ServerCallStreamObserver<ImageBytes>) observer, failure -> Status.FAILED_PRECONDITION.withDescription(
              ReasonCode.SOURCE_NODE_FAILED + call.getNodeName() + ": "
                  + Objects.requireNonNullElse(failure.getDescription(), failure.getCode())))
          .start();
    } catch (StatusRuntimeException refused) {
      observer.onError(refused);
    }
  }

  /**
   * Builds the call to the source node. The volume's name comes from the store, never from the node that wants it.
   *
   * @throws StatusRuntimeException if the task may not have the volume, or cannot get it now
   */
  static VolumeCall callFor(Task task, int mount, StoreView view) {
    if (task.getCopyFromNodeId().isEmpty() || !TaskStates.wanted(task)
        || TaskStates.observed(task) > TaskState.READY_VALUE) {
      throw noCopyPending(task);
    }
    Node source = view.get(Table.NODE, task.getCopyFromNodeId())
        .orElseThrow(() -> rejection("node " + task.getCopyFromNodeId() + ", which has it, was removed"));
    String name = NodeName.of(source);
    if (source.getStatus().getState() == NodeStatus.State.DOWN) {
      throw rejection("node " + name + ", which has it, is down");
    }
    if (!Sticky.copies(source)) {
      throw rejection("node " + name + ", which has it, has no swarmd that could send it");
    }
    Task named = TaskTemplates.expand(SlotVolumes.named(task).toBuilder().setNodeId(source.getId()).build(),
        source.getDescription());
    if (mount < 0 || mount >= named.getSpec().getContainer().getMountsCount() || !SlotVolumes.copies(named, mount)) {
      throw Status.INVALID_ARGUMENT.withDescription("mount " + Integer.toUnsignedString(mount) + " is not a movable volume")
          .asRuntimeException();
    }
    // The home may just have been forgotten. What the source has must not get the id of the next data.
    String dataId = Homes.copiedData(task, task.getSpec().getContainer().getMounts(mount), view)
        .orElseThrow(() -> noCopyPending(task));
    VolumeCall.Builder call = VolumeCall.newBuilder();
    PinnedVolume.of(task, mount, view).ifPresent(volume -> call.setClaim(volume.claim(view))
        .setReceiverName(NodeName.of(view.get(Table.NODE, task.getNodeId()), task.getNodeId())));
    Mount copied = named.getSpec().getContainer().getMounts(mount);
    String volume = VolumeNames.mounted(copied, task.getServiceAnnotations(), task.getSlot()).orElse(copied.getSource());
    call.setIsHostPath(VolumeNames.hostPath(copied).isPresent());
    return call.setTaskId(task.getId()).setNodeName(name).setVolume(SlotVolume.newBuilder()
        .setName(volume).setServiceId(task.getServiceId())
        .setSlot(task.getSlot()).setDataId(dataId)).build();
  }

  private static StatusRuntimeException noCopyPending(Task task) {
    return Status.PERMISSION_DENIED.withDescription("task " + task.getId() + " waits for no copy").asRuntimeException();
  }

  private static StatusRuntimeException rejection(String text) {
    return Status.FAILED_PRECONDITION.withDescription(text).asRuntimeException();
  }

  @Override
  public void checkOldCopy(CheckOldCopyRequest request, StreamObserver<CheckOldCopyResponse> observer) {
    String caller = Caller.current().nodeId();
    store.readBarrier().thenApply(current -> isStoredElsewhere(request.getVolume(), caller, store.view()))
        .thenCompose(elsewhere -> elsewhere ? isIntactOnHome(request.getVolume(), store.view())
            : CompletableFuture.completedFuture(false))
        .whenComplete((elsewhere, failure) -> {
          if (failure == null) {
            observer.onNext(CheckOldCopyResponse.newBuilder().setStoredElsewhere(elsewhere).build());
            observer.onCompleted();
          } else {
            observer.onError(Status.UNAVAILABLE.withDescription("cannot confirm this manager's state with a leader")
                .asRuntimeException());
          }
        });
  }

  private static String homeId(SlotVolume volume) {
    return Home.isDataId(volume.getDataId()) ? Home.id(volume.getName())
        : SlotHome.id(volume.getServiceId(), volume.getSlot());
  }

  /** If the home has lost the volume, the old copy is all that is left. */
  private CompletableFuture<Boolean> isIntactOnHome(SlotVolume volume, StoreView view) {
    String name = volume.getName();
    Optional<VolumeClaim> claim = PinnedVolume.find(name, homeId(volume), view).map(pinned -> pinned.claim(view))
        .filter(found -> found.getState() != VolumeClaim.State.NEW);
    if (claim.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    String home = claim.get().getNodeId();
    return new NodeVolumeCalls(nodes).query(List.of(home), LocalVolumesCall.newBuilder().addNames(name).build()).thenApply(
        responses -> VolumeChecks.problem(claim.get(), responses.get(home).getVolumesList().stream().findFirst()).isEmpty());
  }

  /**
   * Whether a node's copy is no longer needed. While the node with the data is lost, the old copy is all that is left. While the
   * slot has a task on the calling node, its copy may be about to become the data. If the slot was reset since the copy was made,
   * its node never got this data.
   */
  static boolean isStoredElsewhere(SlotVolume volume, String nodeId, StoreView view) {
    boolean byName = Home.isDataId(volume.getDataId());
    return view.get(Table.RESOURCE, homeId(volume))
        .filter(stored -> (byName ? Home.dataId(stored) : SlotHome.dataId(stored)).equals(volume.getDataId()))
        .flatMap(DataHome::of).map(DataHome::nodeId)
        .filter(home -> !home.equals(nodeId)).flatMap(home -> view.get(Table.NODE, home))
        .filter(home -> home.getStatus().getState() == NodeStatus.State.READY).isPresent()
        // The volume may have got a home of its own since its slot left it here.
        && Homes.named(volume.getName(), view).filter(home -> home.nodeId().equals(nodeId)).isEmpty()
        && view.find(Index.TASK_BY_NODE, nodeId).stream().filter(task -> !TaskStates.terminal(task))
            .noneMatch(task -> byName ? Homes.mountedBy(task).contains(volume.getName())
                : task.getServiceId().equals(volume.getServiceId()) && task.getSlot() == volume.getSlot());
  }
}
