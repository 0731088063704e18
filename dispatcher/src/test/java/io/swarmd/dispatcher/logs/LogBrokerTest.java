package io.swarmd.dispatcher.logs;

import static io.swarmd.dispatcher.logs.BrokerFixture.SERVICE;
import static io.swarmd.dispatcher.logs.BrokerFixture.request;
import static io.swarmd.dispatcher.logs.BrokerFixture.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.LogSelector;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.PublishLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.PastLogs;
import io.swarmd.dispatcher.Samples;
import io.swarmd.dispatcher.logs.BrokerFixture.Listening;
import io.swarmd.dispatcher.logs.BrokerFixture.Publishing;
import io.swarmd.dispatcher.logs.BrokerFixture.Reader;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.model.release.Release;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reading without {@code follow}, and the rules for all streams (dispatch sheet, section 7). */
class LogBrokerTest {

  private final BrokerFixture fixture = new BrokerFixture();

  @Test
  @Tag("dispatch-83")
  void aSelectionMustBeGiven() {
    Reader none = fixture.read(SubscribeLogsRequest.getDefaultInstance());
    assertThat(none.outlet().ended()).contains(Refusal.Reason.INVALID_REQUEST);
    assertThat(none.outlet().text()).contains("log selector must be provided");
    Reader empty = fixture.read(request(LogSelector.newBuilder(), false));
    assertThat(empty.outlet().ended()).contains(Refusal.Reason.INVALID_REQUEST);
    assertThat(empty.outlet().text()).contains("log selector must not be empty");
  }

  @Test
  @Tag("dispatch-92")
  void aTailFromTheFirstLineIsRefusedBeforeAnyNodeIsAsked() {
    fixture.nodes("n1");
    Listening node = fixture.listen("n1");
    Reader reader = fixture.read(SubscribeLogsRequest.newBuilder()
        .setSelector(LogSelector.newBuilder().addNodeIds("n1"))
        .setOptions(LogSubscriptionOptions.newBuilder().setTail(5)).build());
    assertThat(reader.outlet().ended()).contains(Refusal.Reason.INVALID_REQUEST);
    assertThat(reader.outlet().text().orElseThrow()).contains("tail must not be positive");
    assertThat(node.outlet().messages()).isEmpty();
  }

  @Test
  @Tag("dispatch-85")
  void withoutFollowingAllLinesComeAndTheStreamEndsWell() {
    fixture.nodes("n1", "n2");
    fixture.commit(running("t1", "n1"), running("t2", "n2"));
    Listening one = fixture.listen("n1");
    Listening two = fixture.listen("n2");
    Reader reader = fixture.readService(false);
    fixture.publish(one).line("t1", "a").line("t1", "b").close();
    assertThat(reader.outlet().completed()).isFalse();
    Publishing second = fixture.publish(two).line("t2", "c");
    second.close();
    assertThat(reader.lines()).containsExactly("a", "b", "c");
    assertThat(reader.outlet().completed()).isTrue();
    assertThat(second.completed).as("our answer").isTrue();
    assertThat(one.closings()).hasSize(1);
  }

  @Test
  @Tag("dispatch-86")
  @Tag("control-46")
  void aNodeThatIsNotThereIsNamedAfterTheLinesOfTheOthers() {
    fixture.nodes("n1", "n2");
    fixture.commit(running("t1", "n1"), running("t2", "n2"));
    Listening one = fixture.listen("n1");
    Reader reader = fixture.readService(false);
    fixture.publish(one).line("t1", "a").close();
    fixture.pass(LogLimits.standard().connecting());
    assertThat(reader.lines()).containsExactly("a");
    assertThat(reader.outlet().ended()).contains(Refusal.Reason.INCOMPLETE_LOGS);
    assertThat(reader.outlet().text()).contains("warning: incomplete log stream. some logs could not be retrieved for "
        + "the following reasons: node n2 is not available");
  }

  @Test
  void aNodeThatIsDownIsNotWaitedFor() {
    fixture.commit(Samples.node("n1", NodeStatus.State.DOWN), running("t1", "n1"));
    assertThat(fixture.readService(false).outlet().text().orElseThrow()).endsWith("node n1 is not available");
  }

  @Test
  void aNodeThatGoesDownWhileItIsWaitedForIsGivenUp() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    fixture.listen("n1");
    Reader reader = fixture.readService(false);
    fixture.commit(Samples.node("n1", NodeStatus.State.DOWN));
    assertThat(reader.outlet().text().orElseThrow()).endsWith("node n1 is not available");
  }

  @Test
  void aNodeThatConnectsSoonAfterAChangeOfLeaderIsStillAsked() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Reader reader = fixture.readService(false);
    fixture.pass(Duration.ofSeconds(3));
    fixture.publish(fixture.listen("n1")).line("t1", "late").close();
    assertThat(reader.lines()).containsExactly("late");
    assertThat(reader.outlet().completed()).isTrue();
  }

  @Test
  @Tag("dispatch-87")
  void aStreamThatBreaksIsNamedOfLinesAsOfSubscriptions() {
    fixture.nodes("n1", "n2");
    fixture.commit(running("t1", "n1"), running("t2", "n2"));
    Listening one = fixture.listen("n1");
    Listening two = fixture.listen("n2");
    Reader reader = fixture.readService(false);
    fixture.publish(one).line("t1", "a").breakOff();
    two.stream().cancel();
    fixture.pass(LogLimits.standard().connecting());
    assertThat(reader.lines()).containsExactly("a");
    assertThat(reader.outlet().text().orElseThrow())
        .endsWith("reasons: node n1 disconnected unexpectedly, node n2 disconnected unexpectedly");
  }

  @Test
  @Tag("dispatch-88")
  void tasksOfAServiceThatDoNotRunYetAreLeftOut() {
    fixture.nodes("n1");
    fixture.commit(Samples.task("t1", "n1", TaskState.PREPARING), Samples.task("t2", "", TaskState.PENDING));
    Reader reader = fixture.readService(false);
    assertThat(reader.lines()).isEmpty();
    assertThat(reader.outlet().completed()).isTrue();
  }

  /** Logs are needed most while a task has not passed its health check. */
  @Test
  void aTaskThatIsStartingIsRead() {
    fixture.nodes("n1");
    Listening node = fixture.listen("n1");
    fixture.commit(Samples.task("t1", "n1", TaskState.STARTING));
    fixture.readService(false);
    assertThat(node.openings()).hasSize(1);
  }

  @Test
  void aTaskNamedThatIsOnNoNodeIsNamedInTheWarning() {
    fixture.commit(Samples.task("t1", "", TaskState.PENDING));
    assertThat(fixture.readTask("t1", false).outlet().text().orElseThrow()).endsWith("task t1 has not been scheduled");
  }

  @Test
  void whatRemovedNodesHadAndWhatNeverWasOnANodeIsNotMissed() {
    fixture.commit(Samples.task("t1", "removed", TaskState.SHUTDOWN), Samples.task("t2", "", TaskState.SHUTDOWN));
    assertThat(fixture.readService(false).outlet().completed()).isTrue();
  }

  @Test
  void nodesNamedAreCounted() {
    fixture.nodes("n1");
    Listening node = fixture.listen("n1");
    Reader reader = fixture.read(request(LogSelector.newBuilder().addNodeIds("n1").addNodeIds("unknown"), false));
    assertThat(reader.outlet().ended()).isEmpty();
    fixture.publish(node).line("t1", "a").close();
    assertThat(reader.lines()).containsExactly("a");
    assertThat(reader.outlet().text().orElseThrow()).endsWith("node unknown is not available");
  }

  @Test
  void theEndOfAStreamWithoutAWordCountsAsDone() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening node = fixture.listen("n1");
    Reader reader = fixture.readService(false);
    Publishing publishing = fixture.publish(node).line("t1", "a");
    publishing.endWithoutAWord();
    assertThat(reader.outlet().completed()).isTrue();
    assertThat(publishing.completed).isTrue();
  }

  @Test
  @Tag("dispatch-89")
  void linesOfOthersAndUnknownSubscriptionsAreRefused() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening node = fixture.listen("n1");
    Reader reader = fixture.readService(true);
    Publishing foreign = fixture.publish(node);
    foreign.send(foreign.message(foreign.line("n2", "t1", "forged")));
    assertThat(foreign.refused).contains(Refusal.Reason.FOREIGN_LINES);
    assertThat(fixture.publish("n1", "unknown").line("t1", "a").refused).contains(Refusal.Reason.UNKNOWN_SUBSCRIPTION);
    assertThat(fixture.publish("n3", node.subscriptionId()).line("t1", "not asked").refused)
        .contains(Refusal.Reason.UNKNOWN_SUBSCRIPTION);
    assertThat(fixture.publish("n1", "").line("t1", "a").refused).contains(Refusal.Reason.INVALID_REQUEST);
    Publishing changing = fixture.publish(node).line("t1", "mine");
    changing.send(PublishLogsMessage.newBuilder().setSubscriptionId("other").build());
    assertThat(changing.refused).contains(Refusal.Reason.INVALID_REQUEST);
    assertThat(reader.lines()).containsExactly("mine");
  }

  @Test
  @Tag("dispatch-90")
  void agentsAlwaysGetOptions() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening node = fixture.listen("n1");
    fixture.read(SubscribeLogsRequest.newBuilder().setSelector(LogSelector.newBuilder().addServiceIds(SERVICE)).build());
    assertThat(node.openings().getFirst().hasOptions()).isTrue();
    assertThat(node.closings()).allMatch(message -> message.hasOptions());
  }

  @Test
  @Tag("dispatch-91")
  void theEndOfANodesOldStreamLeavesItConnected() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening old = fixture.listen("n1");
    Listening fresh = fixture.listen("n1");
    Reader before = fixture.readService(false);
    old.stream().cancel();
    fixture.environment.runDue();
    assertThat(before.outlet().ended()).isEmpty();
    assertThat(fixture.readService(false).outlet().ended()).isEmpty();
    fresh.stream().cancel();
    fixture.pass(LogLimits.standard().connecting());
    assertThat(before.outlet().text().orElseThrow()).endsWith("node n1 disconnected unexpectedly");
  }

  @Test
  void theStreamsOfANodeAreBoundedTheOldestGoes() {
    Listening first = fixture.listen("n1");
    for (int more = 0; more < LogLimits.standard().listenersOfNode(); more++) {
      fixture.listen("n1");
    }
    assertThat(first.outlet().completed()).isTrue();
  }

  @Test
  void aNodeThatTakesNothingIsToldTheLatestOnly() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening node = fixture.listen("n1");
    node.outlet().blocked(true);
    Reader gone = fixture.readService(true);
    Reader stays = fixture.readService(true);
    gone.stream().cancel();
    fixture.environment.runDue();
    node.outlet().blocked(false);
    node.stream().ready();
    fixture.environment.runDue();
    assertThat(node.outlet().messages()).hasSize(1);
    fixture.publish(node).line("t1", "a");
    assertThat(stays.lines()).containsExactly("a");
  }

  @Test
  void subscriptionsAreBounded() {
    LogLimits two = new LogLimits(2, 1, 1, Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofSeconds(1), 1, 1);
    BrokerFixture small = new BrokerFixture(two);
    small.readService(true);
    Reader second = small.readService(true);
    assertThat(small.readService(true).outlet().ended()).contains(Refusal.Reason.TOO_MANY_SUBSCRIPTIONS);
    second.stream().cancel();
    small.environment.runDue();
    assertThat(small.readService(true).outlet().ended()).isEmpty();
  }

  @Test
  void theEndOfLeadershipEndsAllStreams() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening node = fixture.listen("n1");
    Reader reader = fixture.readService(true);
    Publishing publishing = fixture.publish(node).line("t1", "a");
    fixture.broker.close();
    fixture.environment.runDue();
    assertThat(node.outlet().completed()).as("as the original, without an error").isTrue();
    assertThat(reader.outlet().text()).contains("broker is not running");
    assertThat(publishing.completed).isTrue();
    assertThat(fixture.readService(false).outlet().text()).contains("broker is not running");
    assertThat(fixture.listen("n1").outlet().ended()).contains(Refusal.Reason.NO_BROKER);
    assertThat(fixture.publish("n1", "any").refused).contains(Refusal.Reason.NO_BROKER);
  }

  @Test
  void whenTheReaderLeavesNodesAreToldAndTheirStreamsEnd() {
    fixture.nodes("n1");
    fixture.commit(running("t1", "n1"));
    Listening node = fixture.listen("n1");
    Reader reader = fixture.readService(true);
    Publishing publishing = fixture.publish(node).line("t1", "a");
    reader.stream().cancel();
    fixture.environment.runDue();
    assertThat(node.closings()).hasSize(1);
    assertThat(publishing.completed).isTrue();
  }

  @Test
  void forPastLogsAllNodesThatSaveThemAreAskedAndNamedIfTheyAreDown() {
    NodeDescription.Builder saving = NodeDescription.newBuilder().setCanManage(true).setRelease(Release.CURRENT.number());
    fixture.nodes("engine");
    fixture.commit(Samples.node("up", NodeStatus.State.READY).toBuilder().setDescription(saving).build(),
        Samples.node("down", NodeStatus.State.DOWN).toBuilder().setDescription(saving.setHostname("w2")).build());
    Listening engine = fixture.listen("engine");
    Listening up = fixture.listen("up");
    PastLogs past = PastLogs.newBuilder().addStacks("removed").build();

    Reader reader = fixture.read(SubscribeLogsRequest.newBuilder().setPast(past).build());
    fixture.publish(up).line("gone", "last words").close();

    assertThat(up.openings().getFirst().getPast()).isEqualTo(past);
    assertThat(engine.openings()).isEmpty();
    assertThat(reader.lines()).containsExactly("last words");
    assertThat(reader.outlet().text().orElseThrow()).endsWith("reasons: node w2 is not available");
  }

  @Test
  void aSearchFiltersForOlderNodesAndWaitsOnlyForThoseThatRespond() {
    fixture.nodes("n1", "n2");
    fixture.commit(running("t1", "n1"), running("t2", "n2"));
    Listening one = fixture.listen("n1");
    fixture.listen("n2");
    SubscribeLogsRequest.Builder search = request(LogSelector.newBuilder().addTaskIds("t1").addTaskIds("t2"), false).toBuilder();
    search.getPastBuilder().addServiceNames("web").getSearchBuilder().setText("error").setLimit(5);
    Reader reader = fixture.read(search.build());
    Publishing slow = fixture.publish(one).line("t1", "fine");
    fixture.pass(Duration.ofSeconds(3));
    slow.line("t1", "an ERROR").close();
    assertThat(reader.lines()).containsExactly("an ERROR");
    assertThat(reader.outlet().text().orElseThrow()).endsWith("reasons: node n2 does not respond");
  }
}
