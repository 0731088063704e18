package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.raftstore.transport.OrderedAppends;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real follower is still writing an entry when the next request arrives. The test plays the other manager. */
class SlowFollowerTest {
  @TempDir Path root;
  private TestCluster cluster;
  private RaftNode follower;
  private RaftServer.Division division;
  private RaftLogBase log;
  private RaftPeerId leader;
  private OrderedAppends appends;
  private long term;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(root).start(2);
    cluster.put("a", "1");
    cluster.awaitEqual();
    follower = cluster.followers().getFirst().raftNode();
    division = follower.running().orElseThrow().division();
    log = (RaftLogBase) division.getRaftLog();
    leader = cluster.leader().raftNode().running().orElseThrow().division().getId();
    cluster.leader().close();
    appends = new OrderedAppends(follower::mayAcknowledge);
    term = division.getInfo().getCurrentTerm() + 1;
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest(name = "from a new leader: {0}")
  @ValueSource(booleans = {false, true})
  void aLongerRequestAtTheSameIndexIsStored(boolean fromNewLeader) throws Exception {
    long laterTerm = fromNewLeader ? term + 1 : term;
    AppendEntriesRequestProto first = request(term, 1);
    AppendEntriesRequestProto later = request(laterTerm, 2);
    long index = first.getEntries(0).getIndex();

    CompletableFuture<AppendEntriesReplyProto> reply;
    try (AutoCloseableLock _ = log.writeLock()) {
      var _ = append(first);
      reply = append(later);
    }

    assertThat(reply).succeedsWithin(WAIT_TIMEOUT).returns(index + 1, AppendEntriesReplyProto::getMatchIndex);
    assertThat(follower.mayAcknowledge(TermIndex.valueOf(laterTerm, index), laterTerm)).isTrue();
    assertThat(follower.mayAcknowledge(TermIndex.valueOf(laterTerm, index + 1), laterTerm)).isTrue();
    assertThat(follower.mayAcknowledge(TermIndex.valueOf(laterTerm, index + 2), laterTerm)).isFalse();
    assertThat(follower.mayAcknowledge(TermIndex.valueOf(laterTerm + 1, index), laterTerm)).isFalse();
  }

  @Test
  void anEntryIsNotAcknowledgedAfterAVoteForACandidateThatLacksIt() throws Exception {
    AppendEntriesRequestProto entry = request(term, 1);
    RequestVoteRequestProto vote = RequestVoteRequestProto.newBuilder().setServerRequest(addresses())
        .setCandidateTerm(term + 1).setCandidateLastEntry(entry.getPreviousLog()).build();

    Future<AppendEntriesReplyProto> reply;
    // With the read lock taken, Ratis checks the request and then waits to append it.
    try (AutoCloseableLock _ = log.readLock()) {
      reply = runUntil(_ -> division.getInfo().getCurrentTerm() == term, () -> append(entry).join());
      assertThat(division.getRaftServer().requestVote(vote).getServerReply().getSuccess()).as("the vote").isTrue();
    }

    assertThat(reply).failsWithin(WAIT_TIMEOUT).withThrowableThat().withMessageContaining("not stored in this term");
  }

  @Test
  void aSnapshotDoesNotDiscardQueuedWrites() throws Exception {
    CompletableFuture<AppendEntriesReplyProto> queued;
    Future<?> installed;
    // The first entry of a term also closes a segment.
    assertThat(append(request(term, 1))).succeedsWithin(WAIT_TIMEOUT);
    long index = log.getNextIndex();
    long applied = division.getInfo().getLastAppliedIndex();
    synchronized (monitorOfFinishedWrites()) {
      var _ = append(request(term, 1));
      await().until(() -> log.getFlushIndex() == index);
      queued = append(request(term, 1));
      installed = runUntil(thread -> thread.getState() == Thread.State.TIMED_WAITING,
          () -> appends.betweenWrites(division.getRaftServer(), () -> log.onSnapshotInstalled(applied)));
    }

    assertThat(installed).succeedsWithin(WAIT_TIMEOUT);
    assertThat(queued.handle((_, _) -> "ended")).as("later acknowledgements wait for this one").succeedsWithin(WAIT_TIMEOUT);
  }

  /** While a test holds it, Ratis' writer stops after a write, as with a slow disk. */
  private Object monitorOfFinishedWrites() throws ReflectiveOperationException {
    return field(field(log, "fileLogWorker"), "writeTasks");
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  private static <T> Future<T> runUntil(Predicate<Thread> isWaiting, Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = Thread.ofPlatform().daemon().start(task);
    await().until(() -> task.isDone() || isWaiting.test(thread));
    return task;
  }

  private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
    return appends.append(division.getRaftServer(), request);
  }

  private RaftRpcRequestProto addresses() {
    RaftRpcRequestProto.Builder addresses =
        RaftRpcRequestProto.newBuilder().setRequestorId(leader.toByteString()).setReplyId(division.getId().toByteString());
    addresses.getRaftGroupIdBuilder().setId(division.getMemberId().getGroupId().toByteString());
    return addresses.build();
  }

  private AppendEntriesRequestProto request(long leaderTerm, int entries) {
    TermIndex last = log.getLastEntryTermIndex();
    AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder().setServerRequest(addresses())
        .setLeaderTerm(leaderTerm).setPreviousLog(last.toProto()).setLeaderCommit(log.getLastCommittedIndex());
    for (int i = 1; i <= entries; i++) {
      request.addEntries(LogEntryProto.newBuilder().setTerm(leaderTerm).setIndex(last.getIndex() + i)
          .setMetadataEntry(MetadataProto.getDefaultInstance()));
    }
    return request.build();
  }
}
