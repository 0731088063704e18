package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.HistoryGrpc;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventsCommandTest {

  private final CommandLineFixture line = new CommandLineFixture(new TwoPages());
  private ListEventsRequest asked;

  private final class TwoPages extends HistoryGrpc.HistoryImplBase {
    @Override
    public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> observer) {
      asked = request;
      ListEventsResponse.Builder page = ListEventsResponse.newBuilder();
      if (request.getPageToken().isEmpty()) {
        page.setNextPageToken("older").addEventsBuilder().setAt(line.ago(Duration.ZERO)).setType("outage").setKind("node")
            .setName("w1").setNodeId("n1").setText("down");
      } else {
        page.addEventsBuilder().setAt(line.ago(Duration.ofHours(1))).setType("deploy").setName("web").setUser("ann")
            .setText("removed");
      }
      observer.onNext(page.build());
      observer.onCompleted();
    }
  }

  @AfterEach
  void close() {
    line.close();
  }

  @Test
  void printsAllPagesOldestFirst() {
    assertThat(line.shows("events").lines().map(row -> row.strip().replaceAll(" +", " ")))
        .endsWith("2026-11-21T02:12:00Z deploy ann web removed", "2026-11-21T03:12:00Z outage - w1 down");
    assertThat(line.shows("events", "--format", "json").lines()).hasSize(2).allMatch(row -> row.startsWith("{"));
  }

  @Test
  void filtersByARemovedNode() {
    line.shows("events", "--since", "7d", "--until", "1h", "--node", "w1", "--stack", "shop", "--type", "crash");

    assertThat(asked.getType()).isEqualTo("crash");
    assertThat(asked.getScope()).isEqualTo(HistoryScope.newBuilder().setSince(line.ago(Duration.ofDays(7)))
        .setUntil(line.ago(Duration.ofHours(1))).setNodeId("n1").setStack("shop").build());
  }

  @ParameterizedTest
  @CsvSource({"--since,yesterday", "--until,2h", "--type,crush", "--format,yaml"})
  void namesTheInvalidFlag(String flag, String value) {
    assertThat(line.run("events", "--since", "1h", flag, value)).isNotZero();
    assertThat(line.err).contains(flag, value);
    assertThat(asked).isNull();
  }
}
