package io.swarmd.controlapi.data;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.PlanDrainRequest;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.loop.Environment;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.data.MountedVolumes;
import io.swarmd.store.group.ManagerGroup;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/** Serves the {@link VolumeInventory} and the plans of drains, on every manager. */
public final class LocalVolumesService extends LocalVolumesGrpc.LocalVolumesImplBase {

  private final Calls calls;
  private final Store store;
  private final VolumeInventory inventory;
  private final StoredPolicy policy = new StoredPolicy();

  /** @param workers compute and send the responses, and wait for the nodes */
  public LocalVolumesService(Environment environment, Store store, ManagerGroup managers, Executor workers, VolumeNodes nodes,
      BiFunction<String, StoreView, String> backupStatus) {
    this.calls = new Calls(environment, store, managers, workers);
    this.store = store;
    this.inventory = new VolumeInventory(environment, store, managers, nodes, backupStatus);
  }

  @Override
  public void listLocalVolumes(ListLocalVolumesRequest request, StreamObserver<ListLocalVolumesResponse> observer) {
    calls.read(observer, () -> {
      VolumeHomesService.checkNames(request.getNamesList());
      Optional<User> user = CallingUser.current();
      return view -> inventory.list(request, view, policy.rightsOf(user, store.view()));
    });
  }

  @Override
  public void planDrain(PlanDrainRequest request, StreamObserver<PlanDrainResponse> observer) {
    // Viewers see every name, but not the driver options that count here.
    calls.read(observer, () -> view ->
        MountedVolumes.drainPlan(Nodes.find(view, request.getNodeId()), store.view()).evacuation(request.getMoveData()));
  }
}
