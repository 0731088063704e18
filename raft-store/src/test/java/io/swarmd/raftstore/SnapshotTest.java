package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.store.StateDigest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots between managers, and on disk. */
@Tag("longer")
class SnapshotTest {

  @TempDir Path root;

  /** Takes a snapshot every few entries and keeps no log entries before it. */
  private TestCluster snapshotting() {
    return new TestCluster(root, settings -> settings.withSnapshots(2_000, Duration.ofDays(1), 0));
  }

  private static void write(TestCluster cluster, String prefix, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      cluster.put(prefix + i, "value of " + prefix + i);
    }
  }

  /** A new term starts a new log segment, so that the old one can be purged. */
  private static void changeLeader(TestCluster cluster) throws Exception {
    long term = cluster.leader().store.leadsIn;
    long next = cluster.followers().getFirst().raft.group().ownRaftId();
    cluster.leader().raft.group().transferLeadership(next).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    await().atMost(WAIT_TIMEOUT).until(() -> cluster.leader().store.leadsIn > term);
    cluster.restartBase();
  }

  @Test
  void aManagerFarBehindIsGivenASnapshot() throws Exception {
    try (TestCluster cluster = snapshotting().start(3)) {
      write(cluster, "early", 5);
      TestNode late = cluster.followers().getFirst();
      late.close();
      write(cluster, "missed", 100);
      changeLeader(cluster);
      write(cluster, "after", 100);
      changeLeader(cluster);
      write(cluster, "last", 20);
      int more = writeUntilPurged(cluster);
      late.start();
      await().atMost(WAIT_TIMEOUT).until(() -> late.store.installs == 2);
      cluster.awaitEqual();
      assertThat(late.store.values()).hasSize(225 + more);

      late.close();
      late.start();
      cluster.awaitEqual();
      assertThat(late.store.installs).isEqualTo(1);
    }
  }

  /**
   * Writes until the leader's first segment is gone, and returns how often. Snapshots are taken in the background, and Ratis
   * purges its log only when it applies the next entry.
   */
  private static int writeUntilPurged(TestCluster cluster) {
    Path log = cluster.leader().directory.resolve("log");
    AtomicInteger writes = new AtomicInteger();
    await().atMost(WAIT_TIMEOUT).pollInSameThread().until(() -> {
      cluster.put("more" + writes.getAndIncrement(), "value");
      List<String> names = files(log).stream().map(file -> file.getFileName().toString()).toList();
      return !names.isEmpty() && names.stream().noneMatch(name -> name.matches("log_0-.*|log_inprogress_0"));
    });
    return writes.get();
  }

  /** Snapshots are taken beside the log: waits until the leader has one. */
  private static void awaitSnapshot(TestCluster cluster) {
    await().atMost(WAIT_TIMEOUT).until(() -> files(cluster.leader().directory).stream()
        .anyMatch(file -> file.toString().matches(".*/sm/\\d+_\\d+/.*")));
  }

  @Test
  void aNewManagerIsGivenTheSnapshotFirst() throws Exception {
    try (TestCluster cluster = snapshotting().start(1)) {
      write(cluster, "a", 100);
      awaitSnapshot(cluster);
      TestNode added = cluster.join(1);
      cluster.awaitEqual();
      assertThat(added.store.values()).hasSize(100);
      assertThat(added.store.installs).isEqualTo(2);
      cluster.put("b", "1");
      cluster.awaitEqual();
    }
  }

  @Test
  void aDamagedSnapshotIsWrittenAgainBeforeItIsSent() throws Exception {
    try (TestCluster cluster = snapshotting().start(1)) {
      cluster.put("a", "x".repeat(3_000));
      awaitSnapshot(cluster);
      flip(cluster.leader(), ".*/sm/.*\\.sst");

      TestNode added = cluster.join(1);

      cluster.awaitEqual();
      assertThat(added.store.installs).isEqualTo(2);
      assertThat(cluster.leader().raft.lastRepair().orElseThrow().description()).contains("the snapshot ", "was damaged");
    }
  }

  @Test
  void theBackgroundCheckFindsADamagedSegment() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1)) {
      TestNode node = cluster.leader();
      node.close();
      node.start();
      cluster.leader().raft.verifyFiles().get();
      assertThat(node.store.failure).isNull();

      flip(node, ".*/log_0-\\d+");
      node.raft.verifyFiles().get();

      assertThat(node.store.failure).isInstanceOf(DamagedState.class).hasMessageContaining("log_0-");
    }
  }

  @Test
  void theOnlyManagerOutlivesASnapshotIntoItsDeletedDirectory() throws Exception {
    try (TestCluster cluster = snapshotting().start(1)) {
      TestNode node = cluster.leader();
      cluster.put("a", "small");
      Files.move(node.directory, root.resolve("gone"));

      cluster.put("b", "x".repeat(3_000));

      await().during(Duration.ofSeconds(3)).atMost(WAIT_TIMEOUT).untilAsserted(() -> {
        assertThat(node.store.failure).isNull();
        assertThat(node.raft.unrepairedDamage()).get().asString().contains("it was deleted");
      });
    }
  }

  /** Leaders before 0.6 send their files unchecked. */
  @Test
  void aSnapshotThatArrivesDamagedIsRejectedAndSentAgain() throws Exception {
    try (TestCluster cluster = snapshotting().start(1)) {
      cluster.put("a", "x".repeat(3_000));
      awaitSnapshot(cluster);
      TestNode added = cluster.node(1, new RaftSettings.Start.Join()).start();
      cluster.nodes.add(added);
      AtomicInteger damaged = new AtomicInteger();
      added.beforeMessage = message -> {
        if (message instanceof InstallSnapshotRequestProto chunk && chunk.getSnapshotChunk().getDone()
            && damaged.getAndIncrement() == 0) {
          flip(added, ".*/tmp/.*\\.sst");
        }
      };

      cluster.add(added, 0xa1);

      cluster.awaitEqual();
      assertThat(damaged).as("transfers").hasValue(2);
      assertThat(added.store.failure).isNull();
    }
  }

  private static void flip(TestNode node, String pattern) {
    try {
      Path file = files(node.directory).stream().filter(path -> path.toString().matches(pattern)).findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[20] ^= 1;
      Files.write(file, bytes);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** E3: entries are kept before the snapshot, so a manager that is slightly behind receives those. */
  @Test
  void aManagerALittleLateIsNotGivenASnapshot() throws Exception {
    try (TestCluster cluster = new TestCluster(root,
        settings -> settings.withSnapshots(2_000, Duration.ofDays(1), 5_000)).start(3)) {
      TestNode late = cluster.followers().getFirst();
      late.close();
      write(cluster, "a", 100);
      changeLeader(cluster);
      write(cluster, "b", 100);
      late.start();
      cluster.awaitEqual();
      assertThat(late.store.installs).isEqualTo(1);
    }
  }

  @Test
  void noSecretIsReadableInTheStateDirectories() throws Exception {
    try (TestCluster cluster = snapshotting().start(2)) {
      for (int i = 0; i < 60; i++) {
        cluster.put("id" + i, "correct horse battery staple " + i);
      }
      cluster.awaitEqual();
    }
    List<Path> files = files(root);
    assertThat(files).hasSizeGreaterThan(10);
    for (Path file : files) {
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).as(file.toString())
          .doesNotContain("horse").doesNotContain("staple");
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).toList();
    } catch (java.io.UncheckedIOException changing) {
      return List.of();
    }
  }

  @Test
  void aManagerThatCrashedAfterASnapshotComesBack() throws Exception {
    try (TestCluster cluster = snapshotting().start(1)) {
      write(cluster, "a", 150);
      TestNode node = cluster.leader();
      StateDigest digest = node.store.digest();
      node.crash();
      node.start();
      cluster.leader();
      assertThat(node.store.digest()).isEqualTo(digest);
      assertThat(node.store.values()).hasSize(150);
      cluster.restartBase();
      cluster.put("b", "1");
    }
  }
}
