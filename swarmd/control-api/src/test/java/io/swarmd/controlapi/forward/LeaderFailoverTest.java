package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.HeartbeatResponse;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that are forwarded while the leader is lost or changes. */
class LeaderFailoverTest extends ProxiedManagers {

  @Test
  void callWaitsForTheNextLeader() {
    serve("leader:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));
    managers.leaderless(environment.monotonicNanos());
    ListenableFuture<HeartbeatResponse> answer =
        DispatcherGrpc.newFutureStub(channel("follower")).heartbeat(HeartbeatRequest.getDefaultInstance());
    environment.runFor(Duration.ofMillis(600));
    assertThat(answer.isDone()).isFalse();

    managers.led();
    managers.changed();
    environment.runDue();

    assertThat(answer.isDone()).isTrue();
    assertThat(heartbeats).containsExactly("leader:4242");
  }

  @Test
  @Tag("identity-72")
  void callWithoutLeaderEndsWithinElevenTicks() {
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));
    managers.leaderless(environment.monotonicNanos());
    ListenableFuture<HeartbeatResponse> answer =
        DispatcherGrpc.newFutureStub(channel("follower")).heartbeat(HeartbeatRequest.getDefaultInstance());

    environment.runFor(Duration.ofMillis(1100));

    assertThat(refusal(answer).getCode()).isEqualTo(Status.Code.UNKNOWN);
    assertThat(refusal(answer).getDescription()).startsWith("The swarm does not have a leader.");
  }

  @Test
  void callToUnreachableLeaderIsRepeatedWithTheNext() {
    serve("next:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));
    ListenableFuture<HeartbeatResponse> answer =
        DispatcherGrpc.newFutureStub(channel("follower")).heartbeat(HeartbeatRequest.getDefaultInstance());
    environment.runFor(Duration.ofMillis(50));
    assertThat(answer.isDone()).isFalse();

    managers.put(new Member(2, "leader", "leader:4242", false, false))
        .put(new Member(3, "next", "next:4242", true, true));
    environment.runDue();

    assertThat(answer.isDone()).isTrue();
    assertThat(heartbeats).containsExactly("next:4242");
  }

  /** A machine without a network cable closes no connection. */
  @Test
  void unansweredCallIsRepeatedWithTheNextLeader() {
    serve("leader:4242", leaderStore.store(), silent());
    serve("next:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));
    ListenableFuture<HeartbeatResponse> answer =
        DispatcherGrpc.newFutureStub(channel("follower")).heartbeat(HeartbeatRequest.getDefaultInstance());

    managers.put(new Member(2, "leader", "leader:4242", false, false))
        .put(new Member(3, "next", "next:4242", true, true));
    environment.runDue();
    assertThat(answer.isDone()).as("one that has only handed over answers in a moment").isFalse();
    environment.runFor(UnaryRelay.LAST_ANSWER);

    assertThat(answer.isDone()).isTrue();
    assertThat(heartbeats).containsExactly("next:4242");
  }

  /** Sends a write to a leader that behaves as given, and then lets the next one take over. */
  private Future<?> acrossFailover(ServerInterceptor leader, Function<ControlGrpc.ControlFutureStub, Future<?>> write) {
    serve(LEADER.address(), leaderStore.store(), leader);
    serve("next:4242", leaderStore.store(), listening());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    Future<?> answer = write.apply(ControlGrpc.newFutureStub(channel("follower")));
    electNext();
    return answer;
  }

  private void electNext() {
    environment.runFor(Duration.ofMillis(500));
    managers.put(new Member(2, "leader", "leader:4242", false, false)).put(new Member(3, "next", "next:4242", true, true));
    environment.runFor(UnaryRelay.LAST_ANSWER.multipliedBy(2));
  }

  private UpdateServiceRequest scaling() {
    leaderStore.commit(Service.newBuilder().setId("web").setSpec(request().getSpec()).build());
    UpdateServiceRequest.Builder update = UpdateServiceRequest.newBuilder().setServiceId("web").setSpec(request().getSpec())
        .setServiceVersion(leaderStore.get(Table.SERVICE, "web").getMeta().getVersion());
    update.getSpecBuilder().getReplicatedBuilder().setReplicas(2);
    return update.build();
  }

  @Test
  void appliedUpdateWhoseAnswerIsLostIsNotOutOfSequence() {
    Future<?> answer = acrossFailover(losingAnswers(), control -> control.updateService(scaling()));

    assertThat(leaderStore.get(Table.SERVICE, "web").getSpec().getReplicated().getReplicas()).isEqualTo(2);
    assertThat(answer.exceptionNow()).hasMessageStartingWith("UNKNOWN: outcome unknown: ");
    assertThat(ReasonTrailer.read(answer.exceptionNow())).isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void updateThatTheOldLeaderNeverAppliedSucceeds() {
    assertThat(acrossFailover(silent(), control -> control.updateService(scaling()))).succeedsWithin(Duration.ZERO);
  }

  @Test
  void unansweredCreateIsNotRepeated() {
    Future<?> answer = acrossFailover(losingAnswers(), control -> control.createService(request()));

    assertThat(ReasonTrailer.read(answer.exceptionNow())).isEqualTo("OUTCOME_UNKNOWN");
    assertThat(atLeader).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void createThatWasRejectedOrNeverSentIsRepeated(boolean oldLeaderRuns) {
    if (oldLeaderRuns) {
      serve(LEADER.address(), followerStore.store());
    }
    serve("next:4242", leaderStore.store());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    Future<?> answer = create(new Metadata());
    electNext();

    assertThat(answer).succeedsWithin(Duration.ZERO);
  }

  private static ServerInterceptor losingAnswers() {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return next.startCall(new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {}
        }, headers);
      }
    };
  }

  private static ServerInterceptor silent() {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new ServerCall.Listener<>() {};
      }
    };
  }

  @Test
  void callIsRepeatedLocallyWhenThisManagerWins() throws Exception {
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));
    ListenableFuture<HeartbeatResponse> answer =
        DispatcherGrpc.newFutureStub(channel("follower")).heartbeat(HeartbeatRequest.getDefaultInstance());
    environment.runFor(Duration.ofMillis(50));

    followerStore.group().elect(0);
    environment.runDue();

    assertThat(answer.get()).isEqualTo(HeartbeatResponse.getDefaultInstance());
    assertThat(heartbeats).containsExactly("follower");
  }

  @Test
  void returningLeaderGetsCallsOnceItServes() {
    serve("follower", followerStore.store(), calledBy(WORKER), proxy(Port.REMOTE));
    ListenableFuture<HeartbeatResponse> answer =
        DispatcherGrpc.newFutureStub(channel("follower")).heartbeat(HeartbeatRequest.getDefaultInstance());
    environment.runFor(Duration.ofMillis(700));
    assertThat(answer.isDone()).isFalse();

    serve("leader:4242", leaderStore.store());
    channels.remove("leader:4242").shutdownNow();
    environment.runFor(Duration.ofMillis(600));

    assertThat(answer.isDone()).isTrue();
    assertThat(heartbeats).containsExactly("leader:4242");
  }

  @Test
  void followerListsStatusesIfTheLeaderIsSilent() {
    serve(LEADER.address(), leaderStore.store(), listening());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    var answer = StatusesGrpc.newFutureStub(channel("follower")).listStatuses(ListStatusesRequest.getDefaultInstance());
    environment.runFor(Duration.ofSeconds(4));
    assertThat(atLeader).hasSize(1);
    assertThat(answer).succeedsWithin(Duration.ZERO);
  }
}
