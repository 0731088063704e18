package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.MoveHomesRequest;
import io.swarmd.api.v1.MoveHomesResponse;
import io.swarmd.api.v1.RemoveLocalVolumeRequest;
import io.swarmd.api.v1.RemoveLocalVolumeResponse;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.SetHomeResponse;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.identity.Caller;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.simulated.StoreFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls at the control socket of a leader that hands over. */
class LocalAttemptTest {

  private static final String OWN = "local-attempt-own";
  private static final String NEXT = "local-attempt-next";
  private static final Caller SELF = new Caller("own", Set.of(Caller.MANAGER), "cluster", "", Optional.empty());

  private final SimulatedEnvironment environment = new SimulatedEnvironment(3);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final GivenGroup managers = new GivenGroup().put(new Member(2, "next", NEXT, true, true));
  private final ManagedChannel toOwn = InProcessChannelBuilder.forName(OWN).directExecutor().build();
  private final ManagedChannel toNext = InProcessChannelBuilder.forName(NEXT).directExecutor().build();
  private final List<Server> servers = new ArrayList<>();
  private final List<String> attempts = new ArrayList<>();
  private Optional<ReasonCode> ownFailure = Optional.of(ReasonCode.NOT_LEADER);

  private final class Homes extends VolumeHomesGrpc.VolumeHomesImplBase {
    private final String manager;

    Homes(String manager) {
      this.manager = manager;
    }

    @Override
    public void moveHomes(MoveHomesRequest request, StreamObserver<MoveHomesResponse> observer) {
      respond(observer, MoveHomesResponse.getDefaultInstance());
    }

    @Override
    public void setHome(SetHomeRequest request, StreamObserver<SetHomeResponse> observer) {
      respond(observer, SetHomeResponse.getDefaultInstance());
    }

    @Override
    public void removeLocalVolume(RemoveLocalVolumeRequest request, StreamObserver<RemoveLocalVolumeResponse> observer) {
      respond(observer, RemoveLocalVolumeResponse.getDefaultInstance());
    }

    private <R> void respond(StreamObserver<R> observer, R response) {
      attempts.add(manager);
      if (manager.equals(OWN) && ownFailure.isPresent()) {
        observer.onError(Status.UNKNOWN.withDescription("failed").asRuntimeException(ReasonTrailer.of(ownFailure.get().name())));
      } else {
        observer.onNext(response);
        observer.onCompleted();
      }
    }
  }

  @BeforeEach
  void serve() throws IOException {
    ServerInterceptor caller = new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return Contexts.interceptCall(Context.current().withValue(Caller.KEY, SELF), call, headers, next);
      }
    };
    LeaderProxy proxy = new LeaderProxy(Port.CONTROL_SOCKET, environment, store.store(), managers, _ -> toNext);
    servers.add(InProcessServerBuilder.forName(OWN).directExecutor()
        .addService(ServerInterceptors.interceptForward(new Homes(OWN), caller, proxy)).build().start());
    servers.add(InProcessServerBuilder.forName(NEXT).directExecutor().addService(new Homes(NEXT)).build().start());
  }

  @AfterEach
  void close() {
    toOwn.shutdownNow();
    toNext.shutdownNow();
    servers.forEach(Server::shutdownNow);
  }

  private Future<?> call(String method) {
    VolumeHomesGrpc.VolumeHomesFutureStub stub = VolumeHomesGrpc.newFutureStub(toOwn);
    return switch (method) {
      case "MoveHomes" -> stub.moveHomes(MoveHomesRequest.getDefaultInstance());
      case "SetHome" -> stub.setHome(SetHomeRequest.getDefaultInstance());
      default -> stub.removeLocalVolume(RemoveLocalVolumeRequest.getDefaultInstance());
    };
  }

  @ParameterizedTest
  @CsvSource({"SetHome, NOT_LEADER, true", "MoveHomes, NOT_LEADER, true", "MoveHomes, OUTCOME_UNKNOWN, true",
      "SetHome, OUTCOME_UNKNOWN, false", "RemoveLocalVolume, NOT_LEADER, false", "MoveHomes, OUT_OF_SEQUENCE, false"})
  void theNextLeaderGetsOnlyWhatIsSafeToRepeat(String method, ReasonCode failure, boolean isRepeated) {
    ownFailure = Optional.of(failure);
    final Future<?> response = call(method);
    store.group().depose();
    environment.runFor(Duration.ofSeconds(1));

    assertThat(attempts).isEqualTo(isRepeated ? List.of(OWN, NEXT) : List.of(OWN));
    assertThat(response.state()).isEqualTo(isRepeated ? Future.State.SUCCESS : Future.State.FAILED);
  }

  @Test
  void theSameLeaderAnswersAfterAFailedHandover() {
    Future<?> response = call("SetHome");
    environment.runFor(Duration.ofSeconds(1));
    assertThat(response).isNotDone();

    ownFailure = Optional.empty();
    environment.runFor(Duration.ofSeconds(1));

    assertThat(response.state()).isEqualTo(Future.State.SUCCESS);
    assertThat(attempts).containsOnly(OWN);
  }

  @Test
  void anEndlessHandoverFailsTheCall() {
    Future<?> response = call("SetHome");
    environment.runFor(Duration.ofMinutes(1));

    assertThat(response.exceptionNow()).hasMessage("UNKNOWN: failed");
    assertThat(attempts).hasSize(UnaryRelay.MAX_REJECTIONS + 1);
  }

  @Test
  void aCancelledCallIsNotRepeated() {
    call("SetHome").cancel(true);
    environment.runFor(Duration.ofSeconds(1));

    assertThat(attempts).containsExactly(OWN);
  }
}
