package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.TaskState;
import io.swarmd.dispatcher.stream.Refusal.Reason;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Heartbeats, and when a node counts as ready, unknown or down. */
class PresenceTest {

  private final DispatcherFixture fixture = new DispatcherFixture(
      Samples.node("n1", NodeStatus.State.READY),
      Samples.node("down", NodeStatus.State.DOWN),
      Samples.task("t-assigned", "n1", TaskState.ASSIGNED),
      Samples.task("t-running", "n1", TaskState.RUNNING),
      Samples.task("t-complete", "n1", TaskState.COMPLETE));

  @Test
  @Tag("dispatch-6")
  void aBeatNeedsTheSession() {
    assertThat(DispatcherFixture.refusal(() -> fixture.dispatcher.heartbeat("n1", ""))).isEqualTo(Reason.SESSION_INVALID);
    assertThat(DispatcherFixture.refusal(() -> fixture.dispatcher.heartbeat("n1", "old")))
        .isEqualTo(Reason.SESSION_INVALID);
    fixture.sessionId("n1");
    assertThat(DispatcherFixture.refusal(() -> fixture.dispatcher.heartbeat("n1", "")))
        .isEqualTo(Reason.SESSION_INVALID);
    assertThat(DispatcherFixture.refusal(() -> fixture.dispatcher.heartbeat("n1", "old")))
        .isEqualTo(Reason.SESSION_INVALID);
    assertThat(DispatcherFixture.refusal(() -> fixture.dispatcher.heartbeat("stranger", "x")))
        .isEqualTo(Reason.NODE_NOT_REGISTERED);
  }

  @Test
  @Tag("dispatch-7")
  void periodsLieWithinTheJitter() {
    String id = fixture.sessionId("n1");
    for (int i = 0; i < 1_000; i++) {
      assertThat(fixture.dispatcher.heartbeat("n1", id)).isBetween(Duration.ofMillis(4_500), Duration.ofMillis(5_500));
    }
  }

  @Test
  void manyNodesThatFallSilentTogetherAreHeld() {
    List<String> workers = IntStream.range(0, 40).mapToObj(number -> "w" + number).toList();
    for (String worker : workers) {
      fixture.commit(Samples.node(worker, NodeStatus.State.READY));
      fixture.register(worker);
    }

    fixture.environment.runFor(Duration.ofSeconds(17));

    assertThat(workers).map(fixture::status).allMatch(status ->
        status.getState() == NodeStatus.State.DOWN && status.getSilent() && status.getHeld());
  }

  @Test
  @Tag("dispatch-8")
  void aSilentNodeIsDownAfterThreePeriods() {
    fixture.commit(Samples.cluster(Duration.ofMillis(100)));
    RecordingOutlet<SessionMessage> outlet = fixture.register("n1");
    String id = outlet.last().getSessionId();

    fixture.environment.runFor(Duration.ofMillis(269));
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.READY);
    fixture.environment.runFor(Duration.ofMillis(62));

    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.DOWN);
    assertThat(fixture.status("n1").getMessage()).isEqualTo("heartbeat failure");
    assertThat(DispatcherFixture.refusal(() -> fixture.dispatcher.heartbeat("n1", id)))
        .isEqualTo(Reason.NODE_NOT_REGISTERED);
    assertThat(outlet.last().getNode().getStatus().getState()).isEqualTo(NodeStatus.State.DOWN);
    assertThat(outlet.ended()).contains(Reason.NODE_NOT_REGISTERED);
  }

  @Test
  @Tag("dispatch-9")
  void aNodeThatClosesItsStreamButBeatsStaysReady() {
    String id = fixture.sessionId("n1");
    fixture.streams.getLast().cancel();
    fixture.beat("n1", id, Duration.ofMinutes(2), Duration.ofSeconds(4));
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.READY);
  }

  @Test
  @Tag("dispatch-10")
  void aNewLeaderKnowsOnlyWhichNodesWereDown() {
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.UNKNOWN);
    assertThat(fixture.status("n1").getMessage())
        .isEqualTo("Node moved to \"unknown\" state due to leadership change in cluster");
    assertThat(fixture.status("down").getState()).isEqualTo(NodeStatus.State.DOWN);
    assertThat(fixture.status("down").getMessage()).isEmpty();
  }

  @Test
  @Tag("dispatch-11")
  void anUnknownNodeIsDownAfterSixPeriods() {
    fixture.environment.runFor(Duration.ofSeconds(26));
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.UNKNOWN);
    fixture.environment.runFor(Duration.ofSeconds(8));
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.DOWN);
    assertThat(fixture.status("n1").getMessage()).isEqualTo("heartbeat failure for node in \"unknown\" state");
  }

  @Test
  @Tag("dispatch-11")
  void anUnknownNodeThatReturnsIsReady() {
    fixture.environment.runFor(Duration.ofSeconds(26));
    String id = fixture.sessionId("n1");
    fixture.beat("n1", id, Duration.ofMinutes(1), Duration.ofSeconds(5));
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.READY);
    assertThat(fixture.status("n1").getMessage()).isEmpty();
  }

  @Test
  @Tag("dispatch-12")
  @Tag("orchestration-94")
  void tasksOfANodeDownForADayAreGivenUp() {
    fixture.environment.runFor(Duration.ofHours(24).plusSeconds(20));
    assertThat(fixture.state("t-running")).isEqualTo(TaskState.RUNNING);
    fixture.environment.runFor(Duration.ofSeconds(20));

    assertThat(fixture.state("t-assigned")).isEqualTo(TaskState.ORPHANED);
    assertThat(fixture.state("t-running")).isEqualTo(TaskState.ORPHANED);
    assertThat(fixture.task("t-running").getStatus().getMessage()).isEqualTo("running");
    assertThat(fixture.state("t-complete")).isEqualTo(TaskState.COMPLETE);
  }

  @Test
  void aTaskWithTheDataOfItsSlotIsGivenUpOnceTheSlotLetsGo() {
    Home first = Home.undecided("db.1@").on("n1", "n1");
    Home second = Home.undecided("db.2@").on("n1", "n1");
    Service.Builder db = Service.newBuilder().setId("db");
    db.getSpecBuilder().getReplicatedBuilder().setReplicas(2);
    db.getSpecBuilder().getAnnotationsBuilder().setName("db").putLabels(Sticky.LABEL, "true");
    fixture.commit(db.build(), Home.EXTENSION, first.resource(Optional.empty()), second.resource(Optional.empty()));
    for (int slot = 1; slot <= 2; slot++) {
      fixture.commit(Samples.task("db" + slot, "n1", TaskState.RUNNING).toBuilder().setServiceId("db").setSlot(slot)
          .setServiceAnnotations(db.getSpec().getAnnotations()).build());
    }
    fixture.environment.runFor(Duration.ofHours(25));
    assertThat(fixture.state("db1")).isEqualTo(TaskState.RUNNING);

    fixture.commit(first.on("", "").resource(Optional.empty()));
    fixture.environment.runFor(Duration.ofSeconds(1));
    assertThat(fixture.state("db1")).isEqualTo(TaskState.ORPHANED);
    assertThat(fixture.state("db2")).isEqualTo(TaskState.RUNNING);

    fixture.store.delete(Table.RESOURCE, second.id());
    fixture.environment.runFor(Duration.ofSeconds(1));
    assertThat(fixture.state("db2")).isEqualTo(TaskState.ORPHANED);
  }

  @Test
  @Tag("dispatch-13")
  void aNodeThatReturnsKeepsItsTasks() {
    fixture.environment.runFor(Duration.ofHours(23));
    String id = fixture.sessionId("n1");
    fixture.beat("n1", id, Duration.ofHours(2), Duration.ofSeconds(4));
    assertThat(fixture.state("t-running")).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void aNewLeaderDoesNotStartTheDayAnew() {
    fixture.environment.runFor(Duration.ofHours(20));
    fixture.dispatcher.close();
    fixture.environment.runDue();
    fixture.start();
    fixture.environment.runFor(Duration.ofHours(4).plusMinutes(1));
    assertThat(fixture.state("t-running")).isEqualTo(TaskState.ORPHANED);
  }

  @Test
  void whatIsWrittenIntoADownNodeDoesNotStartTheDayAnew() {
    fixture.environment.runFor(Duration.ofHours(1));
    fixture.commit(labelled(fixture.node("n1")));
    fixture.environment.runFor(Duration.ofHours(19));
    fixture.commit(labelled(fixture.node("n1")));
    fixture.dispatcher.close();
    fixture.environment.runDue();
    fixture.start();
    fixture.environment.runFor(Duration.ofHours(4).plusMinutes(1));
    assertThat(fixture.state("t-running")).isEqualTo(TaskState.ORPHANED);
  }

  private static Node labelled(Node node) {
    Node.Builder changed = node.toBuilder();
    changed.getSpecBuilder().getAnnotationsBuilder()
        .putLabels("changes", "1" + changed.getSpec().getAnnotations().getLabelsOrDefault("changes", ""));
    return changed.build();
  }

  @Test
  void aNodeTellsSinceWhenItIsDownUntilItReturns() {
    fixture.environment.runFor(Duration.ofMinutes(2));
    Timestamp since = fixture.status("n1").getDownSince();
    assertThat(WireTime.instant(since)).isBetween(fixture.environment.now().minusSeconds(120), fixture.environment.now());
    fixture.sessionId("n1");
    assertThat(fixture.status("n1").hasDownSince()).isFalse();
  }

  /** For example a node that has left and whose heartbeats are then missing. */
  @Test
  void aNodeThatIsDownAlreadyKeepsMomentAndReason() {
    fixture.sessionId("n1");
    NodeStatus left = fixture.status("n1").toBuilder().setState(NodeStatus.State.DOWN).setMessage("node has left the swarm")
        .setDownSince(WireTime.timestamp(fixture.environment.now())).build();
    fixture.commit(fixture.node("n1").toBuilder().setStatus(left).build());
    fixture.environment.runFor(Duration.ofMinutes(1));
    assertThat(fixture.status("n1")).isEqualTo(left);
    assertThat(fixture.register("n1").last().getNode().getStatus().getState()).isEqualTo(NodeStatus.State.READY);
  }

  @Test
  @Tag("dispatch-14")
  void timersOfAFormerLeadershipDoNothing() {
    fixture.sessionId("n1");
    fixture.store.group().depose();
    fixture.environment.runFor(Duration.ofSeconds(20));
    fixture.store.group().elect(0);
    fixture.environment.runDue();
    fixture.environment.runFor(Duration.ofMinutes(2));
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.READY);
  }

  @Test
  @Tag("dispatch-22")
  void aNewPeriodIsAnsweredFromTheNextBeatOn() {
    String id = fixture.sessionId("n1");
    fixture.commit(Samples.cluster(Duration.ofSeconds(20)));
    assertThat(fixture.dispatcher.heartbeat("n1", id)).isBetween(Duration.ofMillis(19_500), Duration.ofMillis(20_500));
    fixture.environment.runFor(Duration.ofSeconds(58));
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.READY);
    fixture.environment.runFor(Duration.ofSeconds(4));
    assertThat(fixture.status("n1").getState()).isEqualTo(NodeStatus.State.DOWN);
  }

  @Test
  @Tag("dispatch-17")
  void whenLeadershipIsLostStreamsEndAfterALastMessage() {
    RecordingOutlet<SessionMessage> outlet = fixture.register("n1");
    String id = outlet.take().getLast().getSessionId();
    RecordingOutlet<io.swarmd.api.AssignmentsMessage> assignments = fixture.assignments("n1", id);
    fixture.store.group().depose();
    fixture.environment.runDue();
    RecordingOutlet<SessionMessage> waiting = fixture.register("n1");

    fixture.dispatcher.close();
    fixture.environment.runDue();

    assertThat(outlet.messages()).hasSize(1);
    assertThat(outlet.ended()).contains(Reason.NODE_MUST_DISCONNECT);
    assertThat(assignments.ended()).contains(Reason.NODE_MUST_DISCONNECT);
    assertThat(waiting.ended()).contains(Reason.STOPPED);
    assertThat(DispatcherFixture.refusal(() -> fixture.dispatcher.heartbeat("n1", id))).isEqualTo(Reason.STOPPED);
    assertThat(fixture.register("n1").ended()).contains(Reason.STOPPED);
    assertThat(DispatcherFixture.refusal(fixture.report("n1", id, java.util.Map.of()))).isEqualTo(Reason.STOPPED);
  }
}
