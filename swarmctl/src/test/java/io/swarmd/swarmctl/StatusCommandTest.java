package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StatusesGrpc;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StatusCommandTest {

  private final ListStatusesResponse.Builder response = ListStatusesResponse.newBuilder();
  private final CommandLineFixture line = new CommandLineFixture(new StatusesGrpc.StatusesImplBase() {
    @Override
    public void listStatuses(ListStatusesRequest request, StreamObserver<ListStatusesResponse> observer) {
      observer.onNext(response.build());
      observer.onCompleted();
    }
  });

  @AfterEach
  void close() {
    line.close();
  }

  private ObjectStatus.Builder add(String kind, String name, String state) {
    return response.addStatusesBuilder().setKind(kind).setId(name).setName(name).setState(state).setLevel(Level.CRITICAL);
  }

  @Test
  void groupsProblemsAndFails() {
    add("node", "w1", "Down").setCause("a").setReason("off\n").setNextStep("start it").setSince(line.ago(Duration.ofHours(2)));
    add("service", "db", "Pending").setCause("a");
    add("service", "web", "Pending").setCause("a");
    add("stack", "shop", "Pending");
    assertThat(line.run("status")).isEqualTo(1);
    assertThat(line.out).isEqualTo("""
        CRITICAL node w1: Down (began 2 hours ago)
          Reason:     off\\n
          Same cause: services db, web
          Next step:  start it

        3 problems
        """);
  }

  @Test
  void succeedsOnlyWithCompleteAnswer() {
    add("route", "a.test", "Unchecked").setLevel(Level.UNKNOWN);
    assertThat(line.shows("status")).isEqualTo("No problems; 1 object not checked yet\n");
    response.setIncomplete("no leader");
    assertThat(line.run("status", "--format", "json")).isEqualTo(1);
    assertThat(line.out).contains("\"statuses\": []", "\"incomplete\": \"no leader\"");
  }

  @Test
  void serviceStatusGivesReasonInEveryFormat() {
    Service.Builder service = Service.newBuilder().setId("web");
    service.getSpecBuilder().getAnnotationsBuilder().setName("web");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    line.control.services.add(service.build());
    add("service", "web", "Crash loop").setReason("exit code 3").setNextStep("read the logs");
    assertThat(line.shows("service", "status")).contains("Update  Message\n", "Crash loop: exit code 3");
    assertThat(line.shows("service", "status", "--format", "json"))
        .contains("\"runningTasks\": \"0\"", "\"mode\": \"replicated\"", "\"state\": \"Crash loop\"");
    line.terminalWidth = OptionalInt.of(80);
    assertThat(line.shows("service", "status")).containsPattern("web +Crash loop +0/1 +exit code 3\n\nNext step: read the logs");
  }
}
