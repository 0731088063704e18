package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.dispatcher.stream.Refusal.Reason;
import io.swarmd.model.status.NextStep;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CloneTest {

  private static final String HERE = "192.0.2.1";
  private static final String THERE = "192.0.2.2";

  private final DispatcherFixture at = new DispatcherFixture(Samples.node("n1", NodeStatus.State.UNKNOWN));
  private final RecordingOutlet<SessionMessage> original = open(instance("a"), HERE);

  private static SessionRequest.Builder instance(String id) {
    return SessionRequest.newBuilder().setInstanceId(id);
  }

  private RecordingOutlet<SessionMessage> open(SessionRequest.Builder request, String address) {
    RecordingOutlet<SessionMessage> outlet = new RecordingOutlet<>();
    at.streams.add(at.dispatcher.openSession("n1", Optional.of(address), request.build(), outlet));
    at.environment.runDue();
    return outlet;
  }

  private void pass(int seconds) {
    at.environment.runFor(Duration.ofSeconds(seconds));
  }

  private void answerProbe(RecordingOutlet<SessionMessage> holder) {
    pass(1);
    at.dispatcher.heartbeat("n1",
        HeartbeatRequest.newBuilder().setSessionId(holder.last().getSessionId()).setProbe(holder.last().getProbe()).build());
    pass(1);
  }

  private void changeLeader() {
    at.dispatcher.close();
    at.group.ledBefore(at.environment.monotonicNanos());
    at.start();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void liveNodeKeepsItsSession(boolean memoryIsCopied) {
    long version = at.store.view().version();
    var clone = open(memoryIsCopied ? instance("a").setSessionId(original.last().getSessionId()) : instance("b"), THERE);
    answerProbe(original);

    assertThat(clone.ended()).contains(Reason.CLONE);
    assertThat(original.ended()).isEmpty();
    assertThat(at.store.view().version()).isEqualTo(version);
    assertThat(at.dispatcher.statuses()).extracting(ObjectStatus::getReason)
        .containsExactly("it runs at 192.0.2.1, and a clone at 192.0.2.2 is rejected");
    assertThat(at.dispatcher.statuses()).extracting(ObjectStatus::getNextStep).containsExactly(NextStep.STOP_CLONE.text(THERE));
    pass(31);
    assertThat(at.dispatcher.statuses()).isEmpty();
  }

  @Test
  void holderThatFailsTheProbeIsReplaced() {
    var next = open(instance("b"), THERE);
    pass(2);
    assertThat(next.messages()).isEmpty();
    pass(1);
    assertThat(next.last().getNode().getStatus().getAddr()).isEqualTo(THERE);
  }

  @Test
  void restartDoesNotWaitAndBeatsAKnownClone() {
    at.streams.getFirst().cancel();
    assertThat(open(instance("b").setRejectedAsClone(true), THERE).ended()).contains(Reason.CLONE);
    assertThat(open(instance("c"), HERE).messages()).isNotEmpty();
  }

  @Test
  void rebootWithANewAddressDoesNotWait() {
    pass(7);
    assertThat(open(instance("b"), THERE).messages()).isNotEmpty();
  }

  @Test
  void olderNodesAreNotProbed() {
    changeLeader();
    assertThat(open(instance(""), THERE).messages()).isNotEmpty();
    assertThat(open(instance("b"), HERE).messages()).isNotEmpty();
  }

  @Test
  void cloneThatReachesANewLeaderFirstStillLoses() {
    var waiting = open(instance("b"), THERE);
    changeLeader();
    assertThat(waiting.ended()).contains(Reason.STOPPED);

    var clone = open(instance("b"), THERE);
    pass(2);
    answerProbe(open(instance("a").setSessionId(original.last().getSessionId()), HERE));
    assertThat(clone.ended()).contains(Reason.CLONE);
  }

  @Test
  void knownCloneTakesOverOnlyANodeThatIsDown() {
    changeLeader();
    pass(20);
    assertThat(open(instance("b").setRejectedAsClone(true), THERE).ended()).contains(Reason.CLONE);
    pass(15);
    assertThat(open(instance("b").setRejectedAsClone(true), THERE).messages()).isNotEmpty();
    assertThat(at.dispatcher.statuses()).isEmpty();
  }
}
