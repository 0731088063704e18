package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeStatus;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How long a new leader waits for nodes that were connected to the last one. */
class ReconnectGraceTest {

  private final DispatcherFixture at = new DispatcherFixture(
      Samples.node("manager-2", NodeStatus.State.READY), Samples.node("w1", NodeStatus.State.READY));

  private void manager2(boolean reachable) {
    Member member = GivenGroup.member(2, "manager-2");
    at.group.put(new Member(member.raftId(), member.nodeId(), member.address(), false, reachable));
  }

  private void leaderChanges(Duration without) {
    at.group.ledBefore(at.environment.monotonicNanos());
    at.dispatcher.close();
    at.environment.runFor(without);
    at.start();
  }

  private void registerAll() {
    at.sessionId("manager-2");
    at.sessionId("w1");
  }

  private NodeStatus.State stateAfter(String nodeId, int seconds) {
    at.environment.runFor(Duration.ofSeconds(seconds));
    return at.status(nodeId).getState();
  }

  @Test
  void managerWithoutSessionOrRaftContactIsDownAfterTwoPeriods() {
    registerAll();
    manager2(false);
    leaderChanges(Duration.ofSeconds(2));
    assertThat(stateAfter("manager-2", 8)).isEqualTo(NodeStatus.State.UNKNOWN);
    assertThat(stateAfter("manager-2", 4)).isEqualTo(NodeStatus.State.DOWN);
    assertThat(at.status("w1").getState()).isEqualTo(NodeStatus.State.UNKNOWN);
  }

  @Test
  void managerLosingRaftContactLaterIsDownSoonAfter() {
    registerAll();
    manager2(true);
    leaderChanges(Duration.ofSeconds(2));
    assertThat(stateAfter("manager-2", 12)).isEqualTo(NodeStatus.State.UNKNOWN);
    manager2(false);
    assertThat(stateAfter("manager-2", 6)).isEqualTo(NodeStatus.State.DOWN);
  }

  @Test
  void managerWithRaftContactGetsFullGracePeriod() {
    registerAll();
    manager2(true);
    leaderChanges(Duration.ofSeconds(2));
    assertThat(stateAfter("manager-2", 26)).isEqualTo(NodeStatus.State.UNKNOWN);
    assertThat(stateAfter("manager-2", 8)).isEqualTo(NodeStatus.State.DOWN);
  }

  @Test
  void reconnectedManagerIsReadyRegardlessOfRaft() {
    registerAll();
    manager2(false);
    leaderChanges(Duration.ofSeconds(2));
    String session = at.sessionId("manager-2");
    at.beat("manager-2", session, Duration.ofSeconds(40), Duration.ofSeconds(4));
    assertThat(at.status("manager-2").getState()).isEqualTo(NodeStatus.State.READY);
  }

  /** The machines may be starting one after the other. */
  @Test
  void managersGetFullGracePeriodAfterLeaderlessTime() {
    registerAll();
    manager2(false);
    leaderChanges(Duration.ofMinutes(1));
    assertThat(stateAfter("manager-2", 26)).isEqualTo(NodeStatus.State.UNKNOWN);
  }

  @Test
  void nextLeaderDoesNotRestartGracePeriod() {
    registerAll();
    leaderChanges(Duration.ofSeconds(1));
    assertThat(stateAfter("w1", 12)).isEqualTo(NodeStatus.State.UNKNOWN);
    leaderChanges(Duration.ofSeconds(1));
    assertThat(stateAfter("w1", 12)).isEqualTo(NodeStatus.State.UNKNOWN);
    assertThat(stateAfter("w1", 9)).isEqualTo(NodeStatus.State.DOWN);
  }

  @Test
  void everyLeaderLeavesNodesTheTimeToFindIt() {
    registerAll();
    for (int leaders = 0; leaders < 5; leaders++) {
      leaderChanges(Duration.ofSeconds(1));
      assertThat(stateAfter("w1", 12)).isEqualTo(NodeStatus.State.UNKNOWN);
    }
    assertThat(stateAfter("w1", 5)).isEqualTo(NodeStatus.State.DOWN);
  }
}
