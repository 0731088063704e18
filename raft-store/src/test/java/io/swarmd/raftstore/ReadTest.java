package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.raftstore.transport.ScriptedFollower;
import io.swarmd.store.group.ManagerGroup.Member;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads are answered by the current leader, not by the previous one. */
@Tag("longer")
class ReadTest {

  @TempDir Path root;

  /** Ratis checks only once per index, and counts a rejection as a response. */
  @Test
  void leaderConfirmsEachReadAfterLeaseExpires() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1);
        ScriptedFollower follower =
            new ScriptedFollower(ScriptedFollower::taken, chunk -> InstallSnapshotReplyProto.newBuilder())) {
      TestNode leader = cluster.leader();
      leader.raft.group().add(new Member(0xa1, "node1", follower.address(), false, true)).get(WAIT_TIMEOUT_SECONDS,
          TimeUnit.SECONDS);
      for (int round = 0; round < 2; round++) {
        follower.follows = false;
        CompletableFuture<Void> read =
            await().until(() -> leader.raft.log().readBarrier(), answered -> !answered.isDone());
        follower.follows = true;
        read.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
    }
  }

  @Test
  void partitionedLeaderServesNoReadsWhileAnotherLeads() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(3)) {
      cluster.put("a", "1");
      TestNode former = cluster.leader();
      former.raft.log().readBarrier().get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      cluster.nodes.remove(former);
      former.disconnect();
      cluster.restartBase();
      cluster.put("a", "2");
      CompletableFuture<Void> read = former.raft.log().readBarrier();
      former.close();
      assertThatThrownBy(() -> read.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)).hasMessageContaining("no longer leads");
    }
  }
}
