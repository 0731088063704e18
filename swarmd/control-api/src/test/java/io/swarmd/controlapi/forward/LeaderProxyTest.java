package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.PortConfig;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.Version;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.ExplainTasksResponse;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup.Member;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls on a follower that are forwarded to the leader, with two or three managers in one process and simulated time. */
class LeaderProxyTest extends ProxiedManagers {

  @Test
  @Tag("control-3")
  void controlSocketCallIsForwardedToTheLeader() throws Exception {
    serve("leader:4242", leaderStore.store(), listening());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));

    String id = create(new Metadata()).get().getService().getId();

    assertThat(leaderStore.view().get(Table.SERVICE, id)).isPresent();
    assertThat(atLeader).hasSize(1);
    assertThat(atLeader.getFirst().get(REDIRECT)).isNotNull();
    assertThat(atLeader.getFirst().get(FORWARDED_NAME)).isNull();
  }

  @Tag("control-3")
  @Test
  void forwardingTwiceIsRefused() {
    serve("leader:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    Metadata hopped = new Metadata();
    hopped.put(REDIRECT, "10.0.0.1:1");

    Status status = refusal(create(hopped));

    assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(status.getDescription()).isEqualTo("more than one redirect to leader from: [10.0.0.1:1]");
  }

  @Test
  void leaderExplainsPendingTasks() {
    serve("leader:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));

    ExplainTasksResponse answer = WaitingGrpc.newBlockingStub(channel("follower"))
        .explainTasks(ExplainTasksRequest.getDefaultInstance());

    assertThat(answer.getTasks(0).getText()).isEqualTo("leader:4242");
  }

  @Test
  void leadersErrorIsUnchanged() throws Exception {
    serve("leader:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    create(new Metadata()).get();

    Status status = refusal(create(new Metadata()));

    assertThat(status.getCode()).isEqualTo(Status.Code.ALREADY_EXISTS);
    assertThat(status.getDescription()).isEqualTo("name conflicts with an existing object: service web already exists");
  }

  @Test
  void remotePortForwardsWithTheCallersIdentity() {
    serve("leader:4242", leaderStore.store(), listening());
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));

    DispatcherGrpc.newBlockingStub(channel("follower")).heartbeat(HeartbeatRequest.getDefaultInstance());

    assertThat(heartbeats).containsExactly("leader:4242");
    assertThat(atLeader.getFirst().get(FORWARDED_NAME)).isEqualTo("w1");
    assertThat(atLeader.getFirst().get(REDIRECT)).isEqualTo("10.0.0.9:555");
    assertThat(refusal(create(new Metadata())).getDescription())
        .isEqualTo("raft: failed to process the request: node lost leader status");
  }

  @Test
  void streamsAreForwardedCompletely() {
    serve("leader:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));
    List<String> received = new ArrayList<>();

    assertThatThrownBy(() -> DispatcherGrpc.newBlockingStub(channel("follower"))
        .session(SessionRequest.getDefaultInstance())
        .forEachRemaining(message -> received.add(message.getSessionId())))
        .hasMessageContaining("session ended");

    assertThat(received).containsExactly("one", "two");
  }

  /** The old leader's machine may have died without closing its connections. */
  @Test
  void streamsEndWhenAnotherManagerLeads() {
    serve("leader:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));
    Iterator<SessionMessage> session = DispatcherGrpc.newBlockingStub(channel("follower"))
        .session(SessionRequest.newBuilder().setSessionId("one").build());
    assertThat(session.next().getSessionId()).isEqualTo("one");

    managers.put(new Member(2, "leader", "leader:4242", false, false))
        .put(new Member(3, "next", "next:4242", true, true));

    assertThatThrownBy(session::hasNext).hasMessage("UNAVAILABLE: the leader has changed");
  }

  @Test
  void leaderAnswersLocally() {
    managers.own(LEADER.raftId());
    Server own = serve("own", leaderStore.store(), calledBy(WORKER), new LeaderProxy(
        Port.REMOTE, environment, leaderStore.store(), managers, member -> channel("nowhere")));

    DispatcherGrpc.newBlockingStub(channel("own")).heartbeat(HeartbeatRequest.getDefaultInstance());

    assertThat(heartbeats).containsExactly("own");
    assertThat(own.isShutdown()).isFalse();
  }

  @Test
  void reasonCodesOfTheLeaderReachTheCaller() {
    serve(LEADER.address(), leaderStore.store());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    ControlGrpc.ControlFutureStub follower = ControlGrpc.newFutureStub(channel("follower"));
    CreateServiceRequest.Builder request = request().toBuilder();
    request.getSpecBuilder().getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(80)
        .setPublishMode(PortConfig.PublishMode.HOST);
    Future<CreateServiceResponse> created = follower.createService(request.build());
    environment.runDue();

    Future<?> stale = follower.updateService(UpdateServiceRequest.newBuilder().setSpec(request.getSpec())
        .setServiceId(created.resultNow().getService().getId()).setServiceVersion(Version.newBuilder().setIndex(999)).build());
    request.getSpecBuilder().getAnnotationsBuilder().setName("second");
    request.getSpecBuilder().getEndpointBuilder().getPortsBuilder(0).clearPublishMode();
    Future<?> conflict = follower.createService(request.build());
    Future<?> missing = follower.removeService(RemoveServiceRequest.newBuilder().setServiceId("is already in use").build());
    environment.runDue();

    assertThat(List.of(stale, conflict, missing)).extracting(call -> ReasonTrailer.read(call.exceptionNow()))
        .containsExactly("OUT_OF_SEQUENCE", "PORT_IN_USE", "OTHER");
  }
}
