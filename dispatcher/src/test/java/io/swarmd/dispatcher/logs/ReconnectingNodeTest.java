package io.swarmd.dispatcher.logs;

import static io.swarmd.dispatcher.logs.BrokerFixture.SERVICE;
import static io.swarmd.dispatcher.logs.BrokerFixture.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PublishLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.dispatcher.logs.BrokerFixture.Listening;
import io.swarmd.dispatcher.logs.BrokerFixture.Publishing;
import io.swarmd.dispatcher.logs.BrokerFixture.Reader;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node reconnects while a tail is read without {@code follow} (docs/reference/dispatch/logs-and-engines.md, 7.5). */
class ReconnectingNodeTest {

  private final BrokerFixture fixture = new BrokerFixture();
  private Listening old;
  private Reader reader;

  @BeforeEach
  void readTail() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"), running("t2", "n1"));
    old = fixture.listen("n1");
    SubscribeLogsRequest.Builder request = SubscribeLogsRequest.newBuilder();
    request.getSelectorBuilder().addServiceIds(SERVICE);
    request.getOptionsBuilder().setTail(-3);
    reader = fixture.read(request.build());
  }

  private void disconnect() {
    old.stream().cancel();
    fixture.environment.runDue();
  }

  @Test
  void aNodeThatIsBackInTimeMayTakeLongToAnswer() {
    disconnect();
    fixture.pass(Duration.ofSeconds(4));
    Listening again = fixture.listen("n1");
    fixture.pass(Duration.ofMinutes(1));
    fixture.publish(again).line("t1", "a").close();

    assertThat(reader.lines()).containsExactly("a");
    assertThat(reader.outlet().completed()).isTrue();
  }

  @Test
  void everyLineArrivesOnceAlsoOfTasksThatWereNotBegun() {
    fixture.publish(old).line("t1", "a").breakOff();
    disconnect();
    Listening again = fixture.listen("n1");
    fixture.publish(again).line("t1", "a").line("t1", "b").line("t2", "c").close();

    assertThat(again.openings()).isEqualTo(old.openings());
    assertThat(reader.lines()).containsExactly("a", "b", "c");
    assertThat(reader.outlet().completed()).isTrue();
  }

  @Test
  void theOldConnectionMayEndAfterTheNewOneBegins() {
    Publishing stale = fixture.publish(old);
    PublishLogsMessage first = stale.message(stale.line("n1", "t1", "a"));
    stale.send(first);
    Listening again = fixture.listen("n1");
    stale.line("t1", "b").breakOff();
    disconnect();
    fixture.pass(Duration.ofMinutes(1));
    fixture.publish(again).send(first).line("t1", "b").close();

    assertThat(reader.lines()).containsExactly("a", "b");
    assertThat(reader.outlet().completed()).isTrue();
  }

  @Test
  void aTailThatHasMovedPastTheLastLineIsReportedAsIncomplete() {
    fixture.publish(old).line("t1", "a").breakOff();
    disconnect();
    fixture.pass(Duration.ofSeconds(1));
    fixture.publish(fixture.listen("n1")).line("t1", "y").line("t1", "z").close();

    assertThat(reader.lines()).containsExactly("a", "y", "z");
    assertThat(reader.outlet().text().orElseThrow()).endsWith("node n1 disconnected unexpectedly");
  }

  @Test
  void aTaskThatWasRemovedMeanwhileIsReportedAsIncomplete() {
    fixture.publish(old).line("t1", "a").breakOff();
    disconnect();
    fixture.publish(fixture.listen("n1")).line("t2", "c").close();

    assertThat(reader.outlet().text().orElseThrow()).endsWith("node n1 disconnected unexpectedly");
  }
}
