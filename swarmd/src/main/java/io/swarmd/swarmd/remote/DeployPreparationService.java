package io.swarmd.swarmd.remote;

import com.google.common.util.concurrent.UncheckedExecutionException;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.DeployPreparationGrpc;
import io.swarmd.api.v1.PrepareDeployRequest;
import io.swarmd.api.v1.PrepareDeployResponse;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.model.feature.Need;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.release.UpgradeGate;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the responses to a deploy's calls (docs/reference/compose-files/deploys.md, 11). Its calls block. */
public final class DeployPreparationService extends DeployPreparationGrpc.DeployPreparationImplBase {

  private static final Logger log = LoggerFactory.getLogger(DeployPreparationService.class);

  private final Store store;
  private final Channel controlSocket;

  /** @param controlSocket of this manager, so that each call is authorized and forwarded like the client's own */
  public DeployPreparationService(Store store, Channel controlSocket) {
    this.store = store;
    this.controlSocket = controlSocket;
  }

  @Override
  public void prepareDeploy(PrepareDeployRequest request, StreamObserver<PrepareDeployResponse> observer) {
    Calls.answer(observer, () -> CompletableFuture.completedFuture(prepare(request)));
  }

  private PrepareDeployResponse prepare(PrepareDeployRequest request) {
    RecordedCalls calls = new RecordedCalls(ClientInterceptors.intercept(controlSocket,
        CallingUser.current().map(user -> CallingUser.sending(() -> user)).stream().toList()));
    try {
      new DeployRehearsal(calls, request).run();
    } catch (UncheckedExecutionException failed) {
      log.debug("a prepared call of a deploy failed; the client repeats and reports it", failed.getCause());
    }
    return PrepareDeployResponse.newBuilder().putAllResponses(calls.responses())
        .setHasOlderManager(UpgradeGate.rejection(store.view(), Need.STACK_REVISIONS).isPresent()).build();
  }
}
