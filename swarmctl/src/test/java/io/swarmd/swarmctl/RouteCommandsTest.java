package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ListRoutesRequest;
import io.swarmd.api.v1.ListRoutesResponse;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.api.v1.RoutesGrpc;
import io.swarmd.model.route.RouteChecks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteCommandsTest {

  private final RouteStatus.Builder route = RouteStatus.newBuilder().setName("shop.example.com").setServiceName("certificate")
      .setNextTry(Timestamp.newBuilder().setSeconds(60));
  private final CommandLineFixture line = new CommandLineFixture(new RoutesGrpc.RoutesImplBase() {
    @Override
    public void listRoutes(ListRoutesRequest request, StreamObserver<ListRoutesResponse> observer) {
      observer.onNext(ListRoutesResponse.newBuilder().addRoutes(route).build());
      observer.onCompleted();
    }
  });

  @AfterEach
  void close() {
    line.close();
  }

  @ParameterizedTest
  @CsvSource({
      "CERTIFICATE, reworded, true",
      "ROUTE_WITHOUT_TASK, no task runs: see docker service ps certificate, false",
      "'', no public certificate yet, true"})
  void onlyCertificateProblemsShowTheNextTry(String reason, String problem, boolean shown) {
    route.setReason(reason).setProblem(problem);
    assertThat(line.shows("route", "ls").strip()).endsWith(problem + (shown ? "; next try at 1970-01-01T00:01:00Z" : ""));
  }

  @Test
  void routeIsOkOnlyAfterAllChecks() {
    assertThat(line.shows("route", "ls")).contains("unchecked", "the leader's release does not check routes");
    route.addChecks(RouteChecks.ok("free")).addChecks(RouteChecks.unknown("not checked yet"));
    assertThat(line.shows("route", "ls")).contains("unchecked", "not checked yet");
    route.setChecks(1, RouteChecks.ok("served")).addWarnings("a label is ignored");
    assertThat(line.run("route", "ls")).isZero();
    assertThat(line.out).contains(" ok");
    assertThat(line.err).contains("certificate: a label is ignored");
  }
}
