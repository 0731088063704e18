package io.swarmd.swarmd.remote;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.DeployPreparationGrpc;
import io.swarmd.api.v1.PrepareDeployRequest;
import io.swarmd.api.v1.PrepareDeployResponse;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.store.Store;
import java.util.concurrent.CompletableFuture;

/** Tells a client of release 0.6 whether it can submit a revision. Without this call, it would deploy unverified. */
public final class DeployPreparationService extends DeployPreparationGrpc.DeployPreparationImplBase {

  private final Store store;

  public DeployPreparationService(Store store) {
    this.store = store;
  }

  @Override
  public void prepareDeploy(PrepareDeployRequest request, StreamObserver<PrepareDeployResponse> observer) {
    Calls.answer(observer, () -> CompletableFuture.completedFuture(PrepareDeployResponse.newBuilder().build()));
  }
}
