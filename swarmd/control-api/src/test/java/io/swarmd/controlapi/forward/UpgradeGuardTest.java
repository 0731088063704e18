package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.model.release.Additions;
import io.swarmd.model.release.Release;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Treats some existing names as additions, so that it does not depend on what this release has added. */
class UpgradeGuardTest extends ProxiedManagers {

  private static final Additions ADDED = new Additions(Set.of("swarmd.schedule", "docker.swarmkit.v1.ContainerSpec.hostname",
      "swarmd.v1.Waiting.ExplainTasks", "docker.swarmkit.v1.HeartbeatRequest.session_id"));

  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private Channel follower;

  @BeforeEach
  void followALeaderOfThePreviousRelease() {
    serve(LEADER.address(), leaderStore.store());
    applyLeader(Release.PREVIOUS);
    Store behind = (Store) Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class},
        (_, method, arguments) ->
            method.getName().equals("readBarrier") ? caughtUp : method.invoke(followerStore.store(), arguments));
    UpgradeGuard guard = new UpgradeGuard(behind, ADDED, Runnable::run);
    serve("follower", followerStore.store(), calledBy(SELF), new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return guard.guard(call, next.startCall(call, headers));
      }
    }, proxy(Port.CONTROL_SOCKET));
    follower = channel("follower");
  }

  private void applyLeader(Release release) {
    Node.Builder leader = Node.newBuilder().setId(LEADER.nodeId()).setRole(NodeRole.MANAGER);
    leader.getDescriptionBuilder().setHostname("m1").setCanManage(true).setRelease(release.number());
    followerStore.group().elect(0);
    environment.runDue();
    followerStore.commit(leader.build());
    deposeFollower();
  }

  private Future<?> createScheduled() {
    CreateServiceRequest.Builder request = request().toBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().setName("nightly").putLabels("swarmd.schedule", "0 3 * * *");
    return ControlGrpc.newFutureStub(follower).createService(request.build());
  }

  @Test
  void whatTheLeaderWouldIgnoreDoesNotReachIt() {
    caughtUp.complete(null);
    CreateServiceRequest.Builder withHostname = request().toBuilder();
    withHostname.getSpecBuilder().getTaskBuilder().getContainerBuilder().setHostname("a");

    Future<?> label = createScheduled();
    Future<?> field = ControlGrpc.newFutureStub(follower).createService(withHostname.build());
    Future<?> call = WaitingGrpc.newFutureStub(follower).explainTasks(ExplainTasksRequest.getDefaultInstance());
    Future<?> plain = ControlGrpc.newFutureStub(follower).createService(request());
    environment.runDue();

    assertThat(label.exceptionNow()).hasMessageStartingWith("FAILED_PRECONDITION: label swarmd.schedule needs swarmd "
        + Release.CURRENT + " on all managers: finish the upgrade of m1 (" + Release.PREVIOUS + ")");
    assertThat(field.exceptionNow()).hasMessageStartingWith("FAILED_PRECONDITION: field hostname needs");
    assertThat(call.exceptionNow()).hasMessageStartingWith("FAILED_PRECONDITION: the call ExplainTasks needs");
    assertThat(plain.state()).isEqualTo(Future.State.SUCCESS);
    assertThat(leaderStore.view().all(Table.SERVICE)).extracting(Table.SERVICE::objectName).containsExactly("web");
  }

  @Test
  void upgradedNodesAreNotRefused() {
    Future<?> beat = DispatcherGrpc.newFutureStub(follower).heartbeat(HeartbeatRequest.newBuilder().setSessionId("a").build());
    environment.runDue();

    assertThat(beat.state()).isEqualTo(Future.State.SUCCESS);
  }

  @Test
  void aFollowerCatchesUpBeforeItRefuses() {
    Future<?> answer = createScheduled();
    environment.runDue();
    assertThat(answer.isDone()).isFalse();

    applyLeader(Release.CURRENT);
    caughtUp.complete(null);
    environment.runDue();

    assertThat(answer.state()).isEqualTo(Future.State.SUCCESS);
  }
}
