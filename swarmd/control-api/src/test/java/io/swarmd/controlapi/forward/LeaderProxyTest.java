package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.HeartbeatResponse;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.PortConfig;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.Version;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.ExplainTasksResponse;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.controlapi.ControlService;
import io.swarmd.controlapi.health.HealthService;
import io.swarmd.identity.Caller;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.release.Release;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.simulated.StoreFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls on a follower that are forwarded to the leader, with two or three managers in one process and simulated time. */
class LeaderProxyTest {

  private static final Metadata.Key<String> REDIRECT =
      Metadata.Key.of("redirect", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> FORWARDED_NAME =
      Metadata.Key.of("forwarded_cert_cn", Metadata.ASCII_STRING_MARSHALLER);
  private static final Member LEADER = new Member(2, "leader", "leader:4242", true, true);
  private static final Caller SELF =
      new Caller("follower", Set.of(Caller.MANAGER), "cluster", "", Optional.empty());
  private static final Caller WORKER =
      new Caller("w1", Set.of(Caller.WORKER), "cluster", "10.0.0.9:555", Optional.empty());

  private final SimulatedEnvironment environment = new SimulatedEnvironment(3);
  private final StoreFixture leaderStore = StoreFixture.leading(environment);
  private final StoreFixture followerStore = StoreFixture.leading(environment);
  private final GivenGroup managers = new GivenGroup().put(LEADER);
  private final Map<String, ManagedChannel> channels = new HashMap<>();
  private final List<Server> servers = new ArrayList<>();
  private final List<Metadata> atLeader = new ArrayList<>();
  private final List<String> heartbeats = new ArrayList<>();

  @BeforeEach
  void deposeFollower() {
    followerStore.group().depose();
    environment.runDue();
  }

  @AfterEach
  void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    servers.forEach(Server::shutdownNow);
  }

  /** Starts a manager's server, with its address as name. */
  private Server serve(String address, Store store, ServerInterceptor... interceptors) {
    InProcessServerBuilder builder = InProcessServerBuilder.forName(address).directExecutor();
    builder.addService(ServerInterceptors.interceptForward(
        new ControlService(environment, store, managers, Runnable::run), interceptors));
    builder.addService(ServerInterceptors.interceptForward(new Beats(address), interceptors));
    builder.addService(ServerInterceptors.interceptForward(new Explainer(address), interceptors));
    builder.addService(ServerInterceptors.interceptForward(new SilentOnLeader(address), interceptors));
    HealthService health = new HealthService(HealthService.RAFT);
    health.set(HealthService.RAFT, true);
    builder.addService(health);
    try {
      Server server = builder.build().start();
      servers.add(server);
      return server;
    } catch (IOException taken) {
      throw new IllegalStateException(taken);
    }
  }

  private Channel channel(String address) {
    return channels.computeIfAbsent(address,
        name -> InProcessChannelBuilder.forName(name).directExecutor().build());
  }

  private LeaderProxy proxy(Port port) {
    return new LeaderProxy(port, environment, followerStore.store(), managers, member -> channel(member.address()));
  }

  private ServerInterceptor calledBy(Caller caller) {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return Contexts.interceptCall(Context.current().withValue(Caller.KEY, caller), call, headers, next);
      }
    };
  }

  private ServerInterceptor listening() {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        atLeader.add(headers);
        return next.startCall(call, headers);
      }
    };
  }

  /** Returns the address of the manager that was called. */
  private static final class Explainer extends WaitingGrpc.WaitingImplBase {
    private final String address;

    Explainer(String address) {
      this.address = address;
    }

    @Override
    public void explainTasks(ExplainTasksRequest request, StreamObserver<ExplainTasksResponse> observer) {
      observer.onNext(ExplainTasksResponse.newBuilder().addTasks(WaitingTask.newBuilder().setText(address)).build());
      observer.onCompleted();
    }
  }

  /** Records which manager was called. Sessions send two messages and end; those that continue an earlier one stay open. */
  private final class Beats extends DispatcherGrpc.DispatcherImplBase {
    private final String address;

    Beats(String address) {
      this.address = address;
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> observer) {
      heartbeats.add(address);
      observer.onNext(HeartbeatResponse.getDefaultInstance());
      observer.onCompleted();
    }

    @Override
    public void session(SessionRequest request, StreamObserver<SessionMessage> observer) {
      observer.onNext(SessionMessage.newBuilder().setSessionId("one").build());
      if (request.getSessionId().isEmpty()) {
        observer.onNext(SessionMessage.newBuilder().setSessionId("two").build());
        observer.onError(Status.NOT_FOUND.withDescription("session ended").asRuntimeException());
      }
    }
  }

  private static CreateServiceRequest request() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getTaskBuilder().getContainerBuilder().setImage("host");
    spec.getReplicatedBuilder().setReplicas(1);
    return CreateServiceRequest.newBuilder().setSpec(spec).build();
  }

  private ListenableFuture<CreateServiceResponse> create(Metadata headers) {
    ListenableFuture<CreateServiceResponse> answer = ControlGrpc.newFutureStub(channel("follower"))
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)).createService(request());
    environment.runDue();
    return answer;
  }

  private static Status refusal(ListenableFuture<?> answer) {
    assertThat(answer.isDone()).isTrue();
    try {
      throw new AssertionError("was answered: " + answer.get());
    } catch (ExecutionException refused) {
      return ((StatusRuntimeException) refused.getCause()).getStatus();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  @Tag("control-3")
  /** The follower's channel to its control socket, while the leader runs the first release. */
  private Channel followerOfTheFirstRelease() {
    return followerOf(Release.FIRST);
  }

  private Channel followerOf(Release release) {
    Node.Builder leader = Node.newBuilder().setId(LEADER.nodeId()).setRole(NodeRole.MANAGER);
    leader.getDescriptionBuilder().setHostname("m1").setCanManage(true).setRelease(release.number());
    followerStore.group().elect(0);
    environment.runDue();
    followerStore.commit(leader.build());
    deposeFollower();
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    return channel("follower");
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

  @Test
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

  @Test
  void followerListsStatusesIfTheLeaderIsSilent() {
    serve(LEADER.address(), leaderStore.store(), listening());
    serve("follower", followerStore.store(), calledBy(SELF), proxy(Port.CONTROL_SOCKET));
    var answer = StatusesGrpc.newFutureStub(channel("follower")).listStatuses(ListStatusesRequest.getDefaultInstance());
    environment.runFor(Duration.ofSeconds(4));
    assertThat(atLeader).hasSize(1);
    assertThat(answer).succeedsWithin(Duration.ZERO);
  }

  private static final class SilentOnLeader extends StatusesGrpc.StatusesImplBase {
    private final String address;

    SilentOnLeader(String address) {
      this.address = address;
    }

    @Override
    public void listStatuses(ListStatusesRequest request, StreamObserver<ListStatusesResponse> observer) {
      if (!address.equals(LEADER.address())) {
        observer.onNext(ListStatusesResponse.getDefaultInstance());
        observer.onCompleted();
      }
    }
  }
}
