package io.swarmd.controlapi.service;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.StackMountsGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.identity.Caller;
import io.swarmd.loop.Environment;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageLookup;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Serves the {@link MountPlanner} on every manager, for clients that deploy without {@code DeployStack}. */
public final class StackMountsService extends StackMountsGrpc.StackMountsImplBase {

  private final Calls calls;
  private final Store store;
  private final ImageLookup images;
  private final StoredPolicy policy = new StoredPolicy();

  /** @param workers compute and send the responses, and wait for the nodes */
  public StackMountsService(Environment environment, Store store, ManagerGroup managers, Executor workers, ImageLookup images) {
    this.calls = new Calls(environment, store, managers, workers);
    this.store = store;
    this.images = images;
  }

  @Override
  public void planMounts(PlanMountsRequest request, StreamObserver<PlanMountsResponse> observer) {
    calls.read(observer, () -> {
      String managerId = Caller.current().nodeId();
      Optional<User> user = CallingUser.current();
      return _ -> new MountPlanner(request, images, managerId, store.view(), policy.rightsOf(user, store.view())).plan();
    });
  }
}
