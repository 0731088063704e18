package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managers join, leave, change their address and transfer leadership. */
@Tag("longer")
class GroupTest {

  @TempDir Path root;

  /** These tests wait for an election timeout, but cannot do with a leader that changes by chance. */
  private TestCluster noticingSoon() {
    return new TestCluster(root, settings -> settings.withElectionTimeout(Duration.ofSeconds(3)));
  }

  @Test
  void membersAreTheSameOnAllAndTheLeaderIsKnown() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(3)) {
      TestNode leader = cluster.leader();
      for (TestNode node : cluster.nodes) {
        ManagerGroup group = node.raft.group();
        await().atMost(WAIT_TIMEOUT).ignoreExceptionsInstanceOf(NoSuchElementException.class).untilAsserted(() -> {
          assertThat(group.members()).extracting(Member::raftId).containsExactlyInAnyOrder(0xa0L, 0xa1L, 0xa2L);
          assertThat(group.leader().orElseThrow().nodeId()).isEqualTo(leader.nodeId);
          assertThat(group.leaderlessSinceNanos()).isEmpty();
          assertThat(group.members()).contains(new Member(group.ownRaftId(), node.nodeId, node.address(),
              node == leader, true));
        });
      }
    }
  }

  @Test
  void readersRefreshTheMemberListOneAtATime() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1)) {
      ManagerGroup group = cluster.leader().raft.group();
      FutureTask<List<Member>> members = new FutureTask<>(group::members);
      synchronized (group) {
        Thread reader = Thread.ofPlatform().start(members);
        await().atMost(WAIT_TIMEOUT).until(() -> members.isDone() || reader.getState() == Thread.State.BLOCKED);
        assertThat(members).isNotDone();
      }
      assertThat(members.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)).hasSize(1);
    }
  }

  @Test
  void aWaitingManagerIsNoMemberYet() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1)) {
      TestNode waiting = cluster.node(1, new RaftSettings.Start.Join()).start();
      cluster.nodes.add(waiting);
      assertThat(waiting.raft.group().members()).isEmpty();
      assertThat(waiting.raft.group().ownRaftId()).isZero();
      assertThat(waiting.raft.group().leaderlessSinceNanos()).isPresent();
      assertThat(waiting.store.events).containsExactly("installed 0");
      assertThatThrownBy(() -> waiting.raft.log().readBarrier().get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS))
          .hasMessageContaining("not part of the group yet");
    }
  }

  @Test
  void aManagerThatCannotBeReachedIsNotAddedAndMayBeTriedAgain() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1)) {
      TestNode late = cluster.node(1, new RaftSettings.Start.Join());
      Member nowhere = new Member(0xa1, "node1", "127.0.0.1:1", false, true);
      assertThatThrownBy(() -> cluster.leader().raft.group().add(nowhere).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS))
          .hasMessageContaining("raft: cannot add a1.node1: ");
      assertThat(cluster.leader().raft.group().members()).hasSize(1);
      cluster.nodes.add(late.start());
      cluster.add(late, 0xa2);
      cluster.put("a", "1");
      cluster.awaitEqual();
    }
  }

  @Test
  void aManagerOfAnotherClusterIsRefused() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1);
        TestCluster other = new TestCluster(root.resolve("other"), settings -> new RaftSettings("cluster1",
            settings.nodeId(), settings.address(), settings.start(), settings.electionTimeout(),
            settings.snapshotBytes(), settings.snapshotInterval(), settings.keptEntries()))) {
      TestNode foreign = other.node(1, new RaftSettings.Start.Join()).start();
      other.nodes.add(foreign);
      assertThatThrownBy(() -> cluster.add(foreign, 0xa1)).hasMessageContaining("raft: cannot add");
      cluster.put("a", "1");
      assertThat(foreign.store.values()).isEmpty();
    }
  }

  @Test
  void aRemovedManagerIsGoneAndTheOthersGoOn() throws Exception {
    try (TestCluster cluster = noticingSoon().start(3)) {
      TestNode removed = cluster.followers().getFirst();
      cluster.leader().raft.group().remove(removed.raft.group().ownRaftId()).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      assertThat(cluster.leader().raft.group().members()).hasSize(2);
      // It starts elections without success and learns of its removal.
      await().atMost(WAIT_TIMEOUT).until(() -> removed.store.failure != null);
      assertThat(removed.store.failure).hasMessage("raft: member was removed from the cluster");
      removed.close();
      cluster.put("a", "1");
    }
  }

  @Test
  void leadershipIsHandedOverToTheOneNamed() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(3)) {
      TestNode old = cluster.leader();
      TestNode next = cluster.followers().getFirst();
      old.raft.group().transferLeadership(next.raft.group().ownRaftId()).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      await().atMost(WAIT_TIMEOUT).until(() -> cluster.leader() == next);
      assertThatThrownBy(() -> old.raft.group().transferLeadership(0xa0).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS))
          .hasMessageContaining("node lost leader status");
    }
  }

  @Test
  void aNewAddressIsRecordedWithAll() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(3)) {
      TestNode moved = cluster.followers().getFirst();
      long raftId = moved.raft.group().ownRaftId();
      moved.close();
      moved.startElsewhere();
      cluster.leader().raft.group().updateAddress(raftId, moved.address()).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      for (TestNode node : cluster.nodes) {
        await().atMost(WAIT_TIMEOUT).until(() -> node.raft.group().members().stream()
            .anyMatch(member -> member.raftId() == raftId && member.address().equals(moved.address())));
      }
      cluster.put("a", "1");
      cluster.awaitEqual();
    }
  }

  /** A change that a caller of members() has seen must still be reported to listeners. */
  @Test
  void listenersHearOfANewMemberThoughSomebodyHasAskedForTheMembersBefore() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1)) {
      ManagerGroup group = cluster.leader().raft.group();
      AtomicInteger reported = new AtomicInteger();
      group.onChange(() -> reported.set(group.members().size()));
      TestNode joining = cluster.node(1, new RaftSettings.Start.Join()).start();
      cluster.nodes.add(joining);
      Thread asking = Thread.ofPlatform().start(() -> await().atMost(WAIT_TIMEOUT)
          .pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(() -> group.members().size() == 2));
      cluster.add(joining, 0xa1);
      asking.join();
      await().atMost(WAIT_TIMEOUT).until(() -> reported.get() == 2);
    }
  }

  @Test
  void theLeaderSeesWhoDoesNotAnswerAndAMinoritySeesNoLeader() throws Exception {
    try (TestCluster cluster = noticingSoon().start(3)) {
      TestNode leader = cluster.leader();
      AtomicInteger changes = new AtomicInteger();
      TestNode first = cluster.followers().getFirst();
      TestNode second = cluster.followers().getLast();
      second.raft.group().onChange(changes::incrementAndGet);
      first.close();
      await().atMost(WAIT_TIMEOUT).until(() -> leader.raft.group().members().stream()
          .anyMatch(member -> member.nodeId().equals(first.nodeId) && !member.reachable()));
      leader.close();
      await().atMost(WAIT_TIMEOUT).until(() -> second.raft.group().leaderlessSinceNanos().isPresent());
      assertThat(second.raft.group().leader()).isEmpty();
      await().atMost(WAIT_TIMEOUT).until(() -> changes.get() > 0);
      await().atMost(WAIT_TIMEOUT).until(() -> reachable(second).equals(List.of(second.nodeId)));
      leader.start();
      cluster.leader();
      await().atMost(WAIT_TIMEOUT).until(() -> reachable(second).contains(leader.nodeId));
      assertThat(cluster.leader().raft.group().leaderlessSinceNanos()).isEmpty();
    }
  }

  private static List<String> reachable(TestNode seenBy) {
    return seenBy.raft.group().members().stream().filter(Member::reachable)
        .map(Member::nodeId).toList();
  }
}
