package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.raftstore.inspection.DurableMark;
import io.swarmd.raftstore.recovery.GroupRecord;
import io.swarmd.raftstore.recovery.GroupRecordGuard;
import io.swarmd.raftstore.recovery.TermFile;
import io.swarmd.raftstore.transport.PeerId;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a small in-memory file system as a full disk. Only root may mount it; the test is skipped for other users. */
@Tag("longer")
class FullDiskTest {

  private static final int VALUE_BYTES = 100_000;
  private static final int ENOUGH = 100;

  @TempDir Path disk;

  @BeforeEach
  void mount() throws Exception {
    Tools.need(Tools.ROOT);
    assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()) == 0);
  }

  @AfterEach
  void unmount() throws Exception {
    run("umount", "-l", disk.toString());
  }

  private static int run(String... command) throws Exception {
    try {
      return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start().waitFor();
    } catch (IOException missing) {
      return -1;
    }
  }

  private static void fill(Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      byte[] block = new byte[4096];
      while (true) {
        out.write(block);
      }
    } catch (IOException full) {
      assertThat(full).hasMessageContaining("No space left");
    }
  }

  @Test
  void theManagerSaysSoAndNothingAcknowledgedIsLost() throws Exception {
    try (TestCluster cluster = new TestCluster(disk.resolve("managers")).start(1)) {
      TestNode manager = cluster.leader();
      fill(disk.resolve("fill"));
      Map<String, String> acknowledged = new TreeMap<>();
      CompletableFuture<Void> refused = writeUntilRefused(cluster, manager.store, acknowledged);
      assertThat(manager.store.failure).hasMessage("the Raft log in " + manager.directory + " cannot be written: no space left "
          + "on device: free disk space or inodes for this node to continue; acknowledged writes are kept");
      manager.close();
      assertThatThrownBy(() -> refused.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);

      Files.delete(disk.resolve("fill"));
      manager.start();
      await().atMost(WAIT_TIMEOUT).until(() -> manager.store.leadsIn != 0);
      assertThat(manager.store.values()).containsAllEntriesOf(acknowledged);
      cluster.restartBase();
      cluster.put("after", "1");
    }
  }

  @Test
  void anElectionOnFullDisksKeepsTheTermFiles() throws Exception {
    try (TestCluster cluster = new TestCluster(disk.resolve("managers"), TestNode.QUICK_ELECTIONS).start(3)) {
      cluster.put("before", "1");
      cluster.awaitEqual();
      TestNode leader = cluster.leader();
      List<TestNode> followers = cluster.followers();
      leader.disconnect();
      fill(disk.resolve("fill"));
      leader.close();
      // A follower may have won before the disk was full. A file replaced meanwhile frees a block, enough for a vote.
      await().atMost(WAIT_TIMEOUT).until(() -> {
        fill(disk.resolve("fill"));
        followers.stream().filter(node -> node.store.leadsIn != 0).forEach(node -> node.raft.stepDown());
        return followers.stream().anyMatch(node -> node.store.failure != null);
      });
      TestNode failed = followers.stream().filter(node -> node.store.failure != null).findFirst().orElseThrow();
      if (failed.store.failure.getMessage().contains("the Raft term")) {
        assertRefusesAnAdmittedRequest(failed);
      }
      TestNode.closeAll(followers);

      for (TestNode follower : followers) {
        assertThat(current(follower).resolve("raft-meta")).content().contains("term=");
      }
      Files.delete(disk.resolve("fill"));
      restart(cluster, followers);
      assertThat(cluster.leader().store.values()).containsEntry("before", "1");
    }
  }

  /** Releases before 0.7 left this behind. */
  @Test
  void aMajorityWithEmptyTermFilesContinuesInALaterTerm() throws Exception {
    try (TestCluster cluster = new TestCluster(disk.resolve("managers")).start(3)) {
      cluster.put("before", "1");
      cluster.awaitEqual();
      long term = cluster.leader().store.leadsIn;
      List<TestNode> followers = cluster.followers();
      TestNode.closeAll(cluster.nodes);
      for (TestNode follower : followers) {
        Files.write(current(follower).resolve("raft-meta"), new byte[0]);
      }

      restart(cluster, cluster.nodes);

      assertThat(cluster.leader().store.leadsIn).isGreaterThan(term + 1000);
      assertThat(cluster.leader().store.values()).containsEntry("before", "1");
    }
  }

  @Test
  void unacknowledgedEntriesOfAnUnstoredTermLeadToALaterTerm() throws Exception {
    try (TestCluster cluster = new TestCluster(disk.resolve("managers")).start(1)) {
      cluster.put("before", "1");
      TestNode manager = cluster.leader();
      long term = manager.store.leadsIn;
      manager.close();
      new TermFile(current(manager)).write(term - 1);
      Files.delete(manager.directory.resolve("durable"));
      DurableMark.create(manager.directory.resolve("durable"));

      restart(cluster, cluster.nodes);

      assertThat(cluster.leader().store.leadsIn).isGreaterThan(term + 1000);
      assertThat(cluster.leader().store.values()).containsEntry("before", "1");
    }
  }

  @Test
  void aFailedWriteOfTheMembersIsUndoneAndReported() throws Exception {
    GroupRecord members = new GroupRecord(Files.createDirectories(disk.resolve("current")));
    members.found(new PeerId(1, "node"), "192.0.2.1:2377", 1, 1);
    LogEntryProto before = members.readIfIntact().orElseThrow();
    LogEntryProto next = before.toBuilder().setIndex(2).build();
    GroupRecordGuard guard = new GroupRecordGuard(disk.resolve("current"));
    fill(disk.resolve("fill"));
    assertThatThrownBy(() -> {
      try (OutputStream asRatisDoes = new AtomicFileOutputStream(disk.resolve("current/raft-meta.conf").toFile())) {
        next.writeTo(asRatisDoes);
      }
    }).isInstanceOf(IOException.class);

    assertThatThrownBy(() -> guard.confirm(next)).hasMessageContaining("no space left on device");

    assertThat(members.readIfIntact()).contains(before);
  }

  private static void assertRefusesAnAdmittedRequest(TestNode node) throws Exception {
    long unstored = new TermFile(current(node)).read() + 1;
    AppendEntriesReplyProto reply = AppendEntriesReplyProto.newBuilder().setTerm(unstored).build();
    assertThatThrownBy(() -> node.raftNode().acknowledging(reply)).hasMessage("this manager cannot store the Raft term");
  }

  private static Path current(TestNode node) {
    return RaftNode.snapshotDirectory(node.directory, TestNode.CLUSTER).resolveSibling("current");
  }

  private static void restart(TestCluster cluster, List<TestNode> nodes) throws Exception {
    for (TestNode node : nodes) {
      node.start();
    }
    cluster.restartBase();
    cluster.put("after", "1");
    cluster.awaitEqual();
  }

  /** The write that met the full disk. It completes when the log is closed, which the daemon does at once. */
  private static CompletableFuture<Void> writeUntilRefused(
      TestCluster cluster, MapStore store, Map<String, String> acknowledged) {
    String value = "v".repeat(VALUE_BYTES);
    for (int i = 0; i < ENOUGH; i++) {
      CompletableFuture<Void> answer = cluster.putAsync("id" + i, value);
      await().atMost(WAIT_TIMEOUT).until(() -> answer.isDone() || store.failure != null);
      if (store.failure != null) {
        return answer;
      }
      acknowledged.put("id" + i, value);
    }
    throw new AssertionError("the disk is not full");
  }
}
