package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.raftstore.consistency.DivergedStateException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Disks that go back. */
@Tag("longer")
class DivergenceTest {
  @TempDir Path root;

  /**
   * @param lostWrites with many, the diverged manager's log is the longest
   * @param lostElections with one, both groups use the same term; with more, the diverged manager has the highest
   */
  @ParameterizedTest
  @CsvSource({"1, 0", "20, 0", "1, 1", "20, 1", "20, 3"})
  void theManagerWithWritesThatTheMajorityForgotStops(int lostWrites, int lostElections) throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestNode.QUICK_ELECTIONS).start(3)) {
      cluster.put("old", "1");
      cluster.awaitEqual();
      TestNode diverged = cluster.nodes.get(0);
      TestNode absent = cluster.nodes.get(1);
      TestNode rolledBack = cluster.nodes.get(2);
      absent.close();
      Path snapshot = rolledBack.copyDisk();
      for (int election = 0; election < lostElections; election++) {
        changeLeader(cluster);
      }
      for (int write = 0; write < lostWrites; write++) {
        cluster.put("lost" + write, "1");
      }
      cluster.awaitEqual();
      TestNode.closeAll(cluster.nodes);
      rolledBack.directory = snapshot;
      rolledBack.start();
      absent.start();
      cluster.restartBase();
      cluster.put("later", "1");
      cluster.put("later", "2");
      cluster.awaitEqual();

      diverged.start();

      await().atMost(WAIT_TIMEOUT).until(() -> diverged.store.failure != null);
      assertThat(diverged.store.failure).isInstanceOf(DivergedStateException.class).hasMessageContaining("differs");
      assertThat(diverged.store.events).doesNotContain("leading");
      assertThat(diverged.raft.log().readBarrier()).isCompletedExceptionally();
      diverged.close();
      cluster.put("last", "1");
      cluster.awaitEqual();
      assertThat(absent.store.values()).containsOnlyKeys("old", "later", "last");
      assertThat(List.of(absent, rolledBack)).allMatch(node -> node.store.failure == null);
    }
  }

  @Test
  void aRolledBackFollowerStopsWithoutAnyWrite() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(3)) {
      TestNode follower = rollBackFollower(cluster);

      await().atMost(WAIT_TIMEOUT).until(() -> follower.store.failure != null);
      assertThat(follower.store.failure).isInstanceOf(DivergedStateException.class).hasMessageContaining("rolled back");
    }
  }

  @Test
  void aRolledBackFollowerThatTheQuorumNeedsCatchesUp() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(2)) {
      TestNode follower = rollBackFollower(cluster);

      cluster.put("b", "1");
      cluster.awaitEqual();
      assertThat(follower.store.failure).isNull();
    }
  }

  @Test
  void aManagerThatIsRolledBackToAReplacedMemberStops() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(3)) {
      TestNode follower = cluster.followers().getFirst();
      long formerId = follower.raft.group().ownRaftId();
      Path snapshot = follower.directory;
      follower.close();
      cluster.leader().raft.group().remove(formerId).get();
      follower.directory = root.resolve("repaired");
      cluster.add(follower.start(), 0xb0);
      follower.close();
      follower.directory = snapshot;

      follower.start();

      await().atMost(WAIT_TIMEOUT).until(() -> follower.store.failure != null);
      assertThat(follower.store.failure).isInstanceOf(DivergedStateException.class).hasMessageContaining("replaced");
    }
  }

  private static TestNode rollBackFollower(TestCluster cluster) throws Exception {
    TestNode follower = cluster.followers().getFirst();
    Path snapshot = follower.copyDisk();
    cluster.put("a", "1");
    cluster.awaitEqual();
    follower.close();
    follower.directory = snapshot;
    return follower.start();
  }

  private static void changeLeader(TestCluster cluster) {
    TestNode leader = cluster.leader();
    long term = leader.store.leadsIn;
    var _ = leader.raft.stepDown();
    await().atMost(WAIT_TIMEOUT).until(() -> cluster.leader().store.leadsIn > term);
  }
}
