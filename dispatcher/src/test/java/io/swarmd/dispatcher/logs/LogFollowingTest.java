package io.swarmd.dispatcher.logs;

import static io.swarmd.dispatcher.logs.BrokerFixture.SERVICE;
import static io.swarmd.dispatcher.logs.BrokerFixture.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.LogSelector;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.TaskState;
import io.swarmd.dispatcher.Samples;
import io.swarmd.dispatcher.logs.BrokerFixture.Listening;
import io.swarmd.dispatcher.logs.BrokerFixture.Publishing;
import io.swarmd.dispatcher.logs.BrokerFixture.Reader;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reading with {@code follow} (dispatch sheet, 7 and 7.3). */
class LogFollowingTest {

  private static final Duration LONG = Duration.ofHours(1);

  private final BrokerFixture fixture = new BrokerFixture();

  @Test
  @Tag("dispatch-84")
  void aNodeThatATaskComesToIsAskedOnce() {
    fixture.nodes("n1", "n2");
    fixture.commit(running("t1", "n1"));
    Listening one = fixture.listen("n1");
    Listening two = fixture.listen("n2");
    Reader reader = fixture.readService(true);
    assertThat(two.openings()).isEmpty();
    fixture.commit(Samples.task("t2", "n2", TaskState.ASSIGNED));
    assertThat(two.openings()).hasSize(1);
    assertThat(two.openings().getFirst().getOptions().getFollow()).isTrue();
    fixture.commit(running("t2", "n2"));
    fixture.commit(Samples.task("t3", "n2", TaskState.ASSIGNED));
    assertThat(two.openings()).hasSize(1);
    fixture.publish(two).line("t2", "b");
    fixture.publish(one).line("t1", "a");
    assertThat(reader.lines()).containsExactly("b", "a");
  }

  @Test
  void aReaderThatComesWhenAllOthersHaveLeftIsToldOfNewTasksToo() {
    fixture.nodes("n1", "n2");
    Listening one = fixture.listen("n1");
    Listening two = fixture.listen("n2");
    fixture.readService(true).stream().cancel();
    fixture.commit(running("t1", "n1"));
    assertThat(one.openings()).isEmpty();
    fixture.readService(true);
    fixture.commit(running("t2", "n2"));
    assertThat(one.openings()).hasSize(1);
    assertThat(two.openings()).hasSize(1);
  }

  @Test
  void tasksOfOtherServicesConcernNobody() {
    fixture.nodes("n2");
    Listening two = fixture.listen("n2");
    fixture.readService(true);
    fixture.commit(running("t9", "n2").toBuilder().setServiceId("other").build());
    assertThat(two.openings()).isEmpty();
  }

  @Test
  void problemsAreNotReportedAndNothingEnds() {
    fixture.nodes("n1", "n2");
    fixture.commit(running("t1", "n1"), running("t2", "n2"));
    Listening one = fixture.listen("n1");
    Reader reader = fixture.readService(true);
    fixture.publish(one).line("t1", "a").breakOff();
    one.stream().cancel();
    fixture.commit(Samples.node("n2", NodeStatus.State.DOWN));
    fixture.pass(LONG);
    assertThat(reader.lines()).containsExactly("a");
    assertThat(reader.outlet().completed()).isFalse();
    assertThat(reader.outlet().ended()).isEmpty();
  }

  @Test
  void aNodeThatReturnsIsAskedForWhatItHadNotSent() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening first = fixture.listen("n1");
    Reader reader = fixture.readService(true);
    Instant begun = fixture.environment.now();
    fixture.publish(first).line("t1", "a").breakOff();
    first.stream().cancel();
    fixture.pass(Duration.ofSeconds(7));
    Listening again = fixture.listen("n1");
    LogSubscriptionOptions asked = again.openings().getFirst().getOptions();
    assertThat(again.subscriptionId()).isEqualTo(first.subscriptionId());
    assertThat(asked.getFollow()).isTrue();
    assertThat(WireTime.instant(asked.getSince())).isBeforeOrEqualTo(begun);
    Publishing resumed = fixture.publish(again);
    resumed.send(resumed.message(resumed.line("n1", "t1", "a").toBuilder()
        .setTimestamp(WireTime.timestamp(begun)).build()));
    resumed.line("t1", "b");
    assertThat(reader.lines()).containsExactly("a", "b");
  }

  @Test
  void followingATaskEndsWithTheTask() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening node = fixture.listen("n1");
    Reader reader = fixture.readTask("t1", true);
    Publishing publishing = fixture.publish(node).line("t1", "a");
    fixture.pass(LONG);
    assertThat(reader.outlet().completed()).isFalse();
    fixture.commit(Samples.task("t1", "n1", TaskState.COMPLETE));
    fixture.pass(Duration.ofSeconds(1));
    publishing.line("t1", "last words");
    fixture.pass(Duration.ofSeconds(2));
    assertThat(reader.outlet().completed()).as("more may come").isFalse();
    fixture.pass(Duration.ofSeconds(2));
    assertThat(reader.lines()).containsExactly("a", "last words");
    assertThat(reader.outlet().completed()).isTrue();
    assertThat(node.closings()).hasSize(1);
    assertThat(publishing.completed).isTrue();
  }

  @Test
  void followingWhatHasEndedGivesItsLinesAndEnds() {
    fixture.nodes("n1");
    fixture.commit(Samples.task("t1", "n1", TaskState.COMPLETE));
    Reader reader = fixture.readTask("t1", true);
    fixture.pass(Duration.ofSeconds(3));
    fixture.publish(fixture.listen("n1")).line("t1", "a");
    fixture.pass(Duration.ofSeconds(10));
    assertThat(reader.lines()).containsExactly("a");
    assertThat(reader.outlet().completed()).isTrue();
  }

  @Test
  void followingATaskThatIsNotKnownEnds() {
    Reader reader = fixture.readTask("unknown", true);
    fixture.pass(Duration.ofSeconds(3));
    assertThat(reader.outlet().completed()).isTrue();
  }

  @Test
  void aServiceIsFollowedUntilItIsRemovedAndItsTasksHaveEnded() {
    fixture.nodes("n1");
    fixture.commit(Samples.task("t1", "n1", TaskState.COMPLETE), running("t2", "n1"));
    Reader reader = fixture.readService(true);
    fixture.pass(LONG);
    fixture.store.delete(Table.SERVICE, SERVICE);
    fixture.pass(LONG);
    assertThat(reader.outlet().completed()).isFalse();
    fixture.store.delete(Table.TASK, "t2");
    fixture.pass(Duration.ofSeconds(10));
    assertThat(reader.outlet().completed()).isTrue();
  }

  @Test
  void aNodeIsFollowedUntilItIsRemoved() {
    fixture.nodes("n1");
    Reader reader = fixture.read(BrokerFixture.request(
        LogSelector.newBuilder().addNodeIds("n1"), true));
    fixture.pass(LONG);
    assertThat(reader.outlet().completed()).isFalse();
    fixture.store.delete(Table.NODE, "n1");
    fixture.pass(Duration.ofSeconds(3));
    assertThat(reader.outlet().completed()).isTrue();
  }
}
