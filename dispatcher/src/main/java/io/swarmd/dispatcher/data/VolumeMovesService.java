package io.swarmd.dispatcher.data;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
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
import io.swarmd.identity.Caller;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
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
      VolumeCall call = callFor(request, Caller.current().nodeId(), view);
      // Not UNAVAILABLE, because the reader would then avoid this manager.
      nodes.stream(OpenConnection.newBuilder().setNodeId(call.getClaim().getNodeId()).setVolume(call).build(),
          (ServerCallStreamObserver<ImageBytes>) observer, failure -> Status.FAILED_PRECONDITION.withDescription(
              ReasonCode.SOURCE_NODE_FAILED + call.getNodeName() + ": "
                  + Objects.requireNonNullElse(failure.getDescription(), failure.getCode())))
          .start();
    } catch (StatusRuntimeException refused) {
      observer.onError(refused);
    }
  }

  /**
   * Builds the call to the source node.
   *
   * @throws StatusRuntimeException if the caller may not have the data, or cannot get it now
   */
  public static VolumeCall callFor(ReadVolumeRequest request, String callerId, StoreView view) {
    Home home = Homes.named(request.getHome(), view)
        .filter(found -> found.movesTo().equals(callerId) && !found.moveId().isEmpty())
        .filter(found -> found.moveId().equals(request.getMoveId()))
        .orElseThrow(() -> rejection("no such move to this node"));
    Node source = view.get(Table.NODE, home.nodeId())
        .orElseThrow(() -> rejection("node " + home.nodeName() + ", which has it, was removed"));
    String name = NodeName.of(source);
    if (NodeFitness.down(source)) {
      throw rejection("node " + name + ", which has it, is down");
    }
    if (!Sticky.copies(source)) {
      throw rejection("node " + name + ", which has it, has no swarmd that could send it");
    }
    return VolumeCall.newBuilder().setTaskId(home.moveId()).setNodeName(name).setClaim(home.claim()).setIsHostPath(true)
        .setReceiverName(NodeName.of(view.get(Table.NODE, callerId), callerId))
        .setVolume(SlotVolume.newBuilder().setName(home.localName()).setDataId(dataId(home, view))).build();
  }

  private static String dataId(Home home, StoreView view) {
    return home.dataId(view.get(Table.RESOURCE, home.id()).orElseThrow());
  }

  private static StatusRuntimeException rejection(String text) {
    return Status.FAILED_PRECONDITION.withDescription(text).asRuntimeException();
  }

  @Override
  public void checkOldCopy(CheckOldCopyRequest request, StreamObserver<CheckOldCopyResponse> observer) {
    String caller = Caller.current().nodeId();
    store.readBarrier().thenApply(current -> homeElsewhere(request.getVolume(), caller, store.view()))
        .thenCompose(home -> home.map(this::isIntact).orElse(CompletableFuture.completedFuture(false)))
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

  /** If the home has lost the volume, the old copy is all that is left. */
  private CompletableFuture<Boolean> isIntact(Home home) {
    if (home.data().state() == VolumeClaim.State.NEW) {
      return CompletableFuture.completedFuture(true);
    }
    LocalVolumesCall call = LocalVolumesCall.newBuilder().addNames(home.localName()).build();
    return new NodeVolumeCalls(nodes).query(List.of(home.nodeId()), call).thenApply(responses ->
        VolumeChecks.problem(home.claim(), responses.get(home.nodeId()).getVolumesList().stream().findFirst()).isEmpty());
  }

  /**
   * The home that makes a node's copy unnecessary. While the node with the data is lost, the old copy is all that is left. While
   * the calling node has a task with it, or receives it, its copy may be about to become the data. If the home was reset since
   * the copy was made, its node never got this data.
   */
  static Optional<Home> homeElsewhere(SlotVolume volume, String nodeId, StoreView view) {
    List<Home> homes = Homes.all(view).stream().filter(home -> home.localName().equals(volume.getName())).toList();
    boolean isNeeded = homes.stream().anyMatch(home -> home.nodeId().equals(nodeId) || home.movesTo().equals(nodeId))
        || view.find(Index.TASK_BY_NODE, nodeId).stream()
            .anyMatch(task -> !TaskStates.terminal(task) && Homes.mountedBy(task).contains(volume.getName()));
    return isNeeded ? Optional.empty() : homes.stream().filter(home -> dataId(home, view).equals(volume.getDataId()))
        .filter(home -> view.get(Table.NODE, home.nodeId())
            .filter(node -> node.getStatus().getState() == NodeStatus.State.READY).isPresent()).findFirst();
  }
}
