package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Contexts;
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
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.HeartbeatResponse;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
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
import io.swarmd.store.Store;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.simulated.StoreFixture;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A follower with a {@link LeaderProxy}, and the leader that it forwards to. */
abstract class ProxiedManagers {

  static final Metadata.Key<String> REDIRECT =
      Metadata.Key.of("redirect", Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<String> FORWARDED_NAME =
      Metadata.Key.of("forwarded_cert_cn", Metadata.ASCII_STRING_MARSHALLER);
  static final Member LEADER = new Member(2, "leader", "leader:4242", true, true);
  static final Caller SELF =
      new Caller("follower", Set.of(Caller.MANAGER), "cluster", "", Optional.empty());
  static final Caller WORKER =
      new Caller("w1", Set.of(Caller.WORKER), "cluster", "10.0.0.9:555", Optional.empty());

  final SimulatedEnvironment environment = new SimulatedEnvironment(3);
  final StoreFixture leaderStore = StoreFixture.leading(environment);
  final StoreFixture followerStore = StoreFixture.leading(environment);
  final GivenGroup managers = new GivenGroup().put(LEADER);
  final Map<String, ManagedChannel> channels = new HashMap<>();
  final List<Server> servers = new ArrayList<>();
  final List<Metadata> atLeader = new ArrayList<>();
  final List<String> heartbeats = new ArrayList<>();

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
  Server serve(String address, Store store, ServerInterceptor... interceptors) {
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

  Channel channel(String address) {
    return channels.computeIfAbsent(address,
        name -> InProcessChannelBuilder.forName(name).directExecutor().build());
  }

  LeaderProxy proxy(Port port) {
    return new LeaderProxy(port, environment, followerStore.store(), managers, member -> channel(member.address()));
  }

  ServerInterceptor calledBy(Caller caller) {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return Contexts.interceptCall(Context.current().withValue(Caller.KEY, caller), call, headers, next);
      }
    };
  }

  ServerInterceptor listening() {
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
  static final class Explainer extends WaitingGrpc.WaitingImplBase {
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
  final class Beats extends DispatcherGrpc.DispatcherImplBase {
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

  static CreateServiceRequest request() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getTaskBuilder().getContainerBuilder().setImage("host");
    spec.getReplicatedBuilder().setReplicas(1);
    return CreateServiceRequest.newBuilder().setSpec(spec).build();
  }

  ListenableFuture<CreateServiceResponse> create(Metadata headers) {
    ListenableFuture<CreateServiceResponse> answer = ControlGrpc.newFutureStub(channel("follower"))
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)).createService(request());
    environment.runDue();
    return answer;
  }

  static Status refusal(ListenableFuture<?> answer) {
    assertThat(answer.isDone()).isTrue();
    try {
      throw new AssertionError("was answered: " + answer.get());
    } catch (ExecutionException refused) {
      return ((StatusRuntimeException) refused.getCause()).getStatus();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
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
