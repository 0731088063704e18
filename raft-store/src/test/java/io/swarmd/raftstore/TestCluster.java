package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.awaitility.Awaitility.await;

import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.store.group.ManagerGroup.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/** Managers for tests, all in this process. */
final class TestCluster implements AutoCloseable {

  static {
    // These tests break servers on purpose. Awaitility would blame a thread that ends by that on whichever test is waiting.
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
  }

  final List<TestNode> nodes = new ArrayList<>();
  final KeyRing keys = KeyRing.create();
  private final Path root;
  private final UnaryOperator<RaftSettings> settings;
  /** Overrides the plain wire of single nodes. */
  Function<String, Optional<Wire>> wires = node -> Optional.empty();
  private long base;

  TestCluster(Path root) {
    this(root, UnaryOperator.identity());
  }

  TestCluster(Path root, UnaryOperator<RaftSettings> settings) {
    this.root = root;
    this.settings = settings;
  }

  /** Starts the first manager and the given number of others. */
  TestCluster start(int managers) throws Exception {
    nodes.add(node(0, new RaftSettings.Start.Found(0xa0)).start());
    leader();
    for (int number = 1; number < managers; number++) {
      join(number);
    }
    return this;
  }

  TestNode node(int number, RaftSettings.Start start) {
    TestNode node = new TestNode("node" + number, root.resolve("node" + number), start, keys, settings);
    node.others = () -> Optional.of(nodes.stream().filter(other -> other != node && other.raft != null)
        .map(other -> other.keys.read().ring()).toList());
    wires.apply(node.nodeId).ifPresent(wire -> node.wire = wire);
    return node;
  }

  TestNode join(int number) throws Exception {
    TestNode added = node(number, new RaftSettings.Start.Join()).start();
    nodes.add(added);
    addThroughAnyLeader(nodes, added, 0xa0 + number);
    return added;
  }

  /** Adds a member, and asks the next leader if this one is lost meanwhile. The member knows the group when this returns. */
  static void addThroughAnyLeader(List<TestNode> nodes, TestNode added, long raftId) {
    Member member = new Member(raftId, added.nodeId, added.address(), false, true);
    await().atMost(WAIT_TIMEOUT).pollInterval(Duration.ofMillis(10)).ignoreExceptionsInstanceOf(ExecutionException.class)
        .until(() -> {
          Optional<TestNode> leader = nodes.stream().filter(TestCluster::isLeader).findFirst();
          if (leader.isPresent()) {
            leader.get().raft.group().add(member).get();
          }
          return leader.isPresent();
        });
    await().atMost(WAIT_TIMEOUT).pollInterval(Duration.ofMillis(10))
        .until(() -> added.raft.group().members().stream().anyMatch(known -> known.raftId() == raftId));
  }

  void add(TestNode node, long raftId) throws Exception {
    leader().raft.group().add(new Member(raftId, node.nodeId, node.address(), false, true))
        .get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  TestNode leader() {
    return leads().orElseGet(() -> await().atMost(WAIT_TIMEOUT).pollInterval(Duration.ofMillis(10))
        .until(this::leads, Optional::isPresent).orElseThrow());
  }

  private Optional<TestNode> leads() {
    return nodes.stream().filter(node -> isLeader(node) && node.store.leadsIn != 0).findFirst();
  }

  private static boolean isLeader(TestNode node) {
    return node.raft != null && node.raft.group().leader().filter(member -> member.nodeId().equals(node.nodeId)).isPresent();
  }

  List<TestNode> followers() {
    TestNode leader = leader();
    return nodes.stream().filter(node -> node.raft != null && node != leader).toList();
  }

  /**
   * Sets a value through the leader, and waits until it is committed. If leadership is lost in between, as can happen on a busy
   * machine, it sets the value again through the next leader.
   */
  void put(String id, String value) throws Exception {
    long end = System.nanoTime() + WAIT_TIMEOUT.toNanos();
    while (true) {
      try {
        putAsync(id, value).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return;
      } catch (ExecutionException failure) {
        if (System.nanoTime() > end) {
          throw failure;
        }
        restartBase();
      }
    }
  }

  CompletableFuture<Void> putAsync(String id, String value) {
    TestNode leader = leader();
    base = Math.max(base, leader.store.version());
    return leader.raft.log().append(MapStore.entry(leader.store.leadsIn, base++, id, value, null));
  }

  /** Discards versions assigned to entries that failed. */
  void restartBase() {
    base = 0;
  }

  /** Waits until all running managers have the leader's state. */
  void awaitEqual() {
    TestNode leader = leader();
    await().atMost(WAIT_TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> nodes.stream()
        .filter(node -> node.raft != null)
        .allMatch(node -> node.store.version() == leader.store.version()
            && node.store.digest().equals(leader.store.digest())
            && node.store.values().equals(leader.store.values())));
  }

  @Override
  public void close() {
    TestNode.closeAll(nodes);
  }
}
