package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.inprocess.InProcessServerBuilder;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.model.release.Release;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Calls that a follower forwards to a leader of an earlier release. */
class OlderLeaderTest extends ProxiedManagers {

  /** The follower's channel to its control socket, while the leader runs the first release. */
  private Channel followerOfTheFirstRelease() {
    return followerOf(Release.FIRST);
  }

  private Channel followerOf(Release release) {
    applyLeader(release);
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    return channel("follower");
  }

  private void applyLeader(Release release) {
    Node.Builder leader = Node.newBuilder().setId(LEADER.nodeId()).setRole(NodeRole.MANAGER);
    leader.getDescriptionBuilder().setHostname("m1").setCanManage(true).setRelease(release.number());
    followerStore.group().elect(0);
    environment.runDue();
    followerStore.commit(leader.build());
    deposeFollower();
  }

  /** The follower's store, which is behind the others until the future completes. */
  private Store behindUntil(CompletableFuture<Void> caughtUp) {
    return (Store) Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) ->
        method.getName().equals("readBarrier") ? caughtUp : method.invoke(followerStore.store(), arguments));
  }

  @Test
  void aFollowerCatchesUpBeforeItTakesTheLeaderForOlder() {
    serve(LEADER.address(), leaderStore.store());
    applyLeader(Release.FIRST);
    CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    serve("follower", followerStore.store(), calledBy(SELF),
        new LeaderProxy(Port.CONTROL_SOCKET, environment, behindUntil(caughtUp), managers, member -> channel(member.address())));
    CreateServiceRequest.Builder request = request().toBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.schedule", "0 3 * * *");
    Future<?> answer = ControlGrpc.newFutureStub(channel("follower")).createService(request.build());
    environment.runDue();
    assertThat(answer.isDone()).isFalse();

    applyLeader(Release.CURRENT);
    caughtUp.complete(null);
    environment.runDue();

    assertThat(answer.state()).isEqualTo(Future.State.SUCCESS);
    assertThat(leaderStore.view().all(Table.SERVICE)).extracting(Table.SERVICE::objectName).containsExactly("web");
  }

  @Test
  void whatAnOlderLeaderWouldIgnoreDoesNotReachIt() {
    serve(LEADER.address(), leaderStore.store());
    ControlGrpc.ControlFutureStub follower = ControlGrpc.newFutureStub(followerOfTheFirstRelease());
    CreateServiceRequest.Builder request = CreateServiceRequest.newBuilder();
    request.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("host");
    request.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    request.getSpecBuilder().getAnnotationsBuilder().setName("plain");
    follower.createService(request.build());
    request.getSpecBuilder().getAnnotationsBuilder().setName("nightly").putLabels("swarmd.schedule", "0 3 * * *");
    Future<?> scheduled = follower.createService(request.build());
    Future<?> back = follower.updateService(UpdateServiceRequest.newBuilder().setRollbackTo(2).build());
    environment.runDue();

    assertThat(scheduled.exceptionNow()).hasMessageStartingWith("FAILED_PRECONDITION: label swarmd.schedule of service nightly "
        + "needs a newer swarmd on all managers: upgrade m1 (0.1) first");
    assertThat(back.exceptionNow()).hasMessageStartingWith("FAILED_PRECONDITION: a rollback to a numbered version needs");
    assertThat(leaderStore.view().all(Table.SERVICE)).extracting(Table.SERVICE::objectName).containsExactly("plain");
  }

  @Test
  void aSecretWithADriverDoesNotReachALeaderOfTheThirdRelease() {
    serve(LEADER.address(), leaderStore.store());
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().setName("driven");
    request.getSpecBuilder().getDriverBuilder().setName("vault");
    Future<?> answer = ControlGrpc.newFutureStub(followerOf(Release.THIRD)).createSecret(request.build());
    environment.runDue();
    assertThat(answer.exceptionNow()).hasMessageStartingWith(
        "FAILED_PRECONDITION: the driver of secret driven needs a newer swarmd on all managers: upgrade m1 (0.3) first");
  }

  @Test
  void aCallThatAnOlderLeaderLacksNamesIt() throws IOException {
    servers.add(InProcessServerBuilder.forName(LEADER.address()).directExecutor().build().start());
    Future<?> answer = WaitingGrpc.newFutureStub(followerOfTheFirstRelease())
        .explainTasks(ExplainTasksRequest.getDefaultInstance());
    environment.runDue();
    assertThat(answer.exceptionNow()).hasMessageStartingWith("UNIMPLEMENTED: the leader m1 (0.1) cannot do that");
  }
}
