package io.swarmd.raftstore;

import io.swarmd.raftstore.inspection.DurableMark;
import io.swarmd.raftstore.recovery.GroupRecordGuard;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.raftstore.state.Position;
import io.swarmd.raftstore.state.Snapshots;
import io.swarmd.raftstore.state.StateKeeper;
import io.swarmd.raftstore.state.WriteFailure;
import io.swarmd.store.ReplicatedLog.Applied;
import io.swarmd.store.group.MemberRemovedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;

/**
 * The state machine that Ratis applies entries to: decrypts each entry, passes it to the store, and queues the result for writing
 * to disk. There is a new one for each Ratis server; the state on disk stays.
 */
final class LogStateMachine extends BaseStateMachine {

  /** The reply for an entry that was skipped because it was built in one term and appended in another. */
  static final Message SKIPPED = Message.valueOf("skipped");

  private final String clusterId;
  private final Sealer sealer;
  private final StateKeeper keeper;
  private final Snapshots snapshots;
  private final LockedListener receiver;
  private final DurableMark mark;
  private final RatisTermFile termFile;
  /** Called when role, leader or members may have changed. It runs inside Ratis' locks, so it only enqueues. */
  private final Runnable hint;
  private volatile RaftServer.Division division;
  private volatile GroupRecordGuard members;
  /** Accessed only by the thread that applies entries. */
  private long reportedSnapshot = RaftLog.INVALID_LOG_INDEX;

  LogStateMachine(String clusterId, Sealer sealer, StateKeeper keeper, Snapshots snapshots, LockedListener receiver,
      DurableMark mark, RatisTermFile termFile, Runnable hint) {
    this.clusterId = clusterId;
    this.sealer = sealer;
    this.keeper = keeper;
    this.snapshots = snapshots;
    this.receiver = receiver;
    this.mark = mark;
    this.termFile = termFile;
    this.hint = hint;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
    super.initialize(server, groupId, storage);
    termFile.installIn(storage);
    members = new GroupRecordGuard(storage.getStorageDir().getCurrentDir().toPath());
    getLifeCycle().startAndTransition(() -> snapshots.init(storage), IOException.class);
  }

  /** Ratis sets this once it has created the division; nothing is appended before. */
  void setDivision(RaftServer.Division made) {
    division = made;
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    return TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request)
        .setStateMachineContext(request.getMessage()).build();
  }

  /**
   * The last check before an entry is logged (A4): only here is the term exactly the one the entry gets. Any other exception
   * would make the leader step down, and each refusal costs a permit until the next term, so this must not be the usual way to
   * refuse entries.
   */
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) throws StateMachineException {
    if (transaction.getStateMachineContext() instanceof PendingEntry proposal
        && proposal.entry().term() != division.getInfo().getCurrentTerm()) {
      throw new StateMachineException("the entry was made in another term", false);
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    try {
      return CompletableFuture.completedFuture(apply(entry, transaction.getStateMachineContext()));
    } catch (IOException refused) {
      receiver.failed(refused);
      throw new UncheckedIOException(refused);
    } catch (RuntimeException | Error failure) {
      receiver.failed(failure);
      throw failure;
    }
  }

  private Message apply(LogEntryProto logEntry, Object context) throws IOException {
    long term = logEntry.getTerm();
    long index = logEntry.getIndex();
    // The mark must not name a term that the term file lacks.
    mark.acknowledging(termFile.hasFailed() ? mark.mark().term() : term, index, this::synced);
    if (index <= keeper.applied().index()) {
      return Message.EMPTY;
    }
    SealedEntry entry = SealedEntry.of(logEntry.getStateMachineLogEntry().getLogData());
    if (entry.term() != term) {
      keeper.skip(term, index);
      return SKIPPED;
    }
    PendingEntry own = context instanceof PendingEntry proposal ? proposal : null;
    byte[] plain = own != null ? own.entry().bytes() : entry.open(sealer, clusterId);
    Applied applied = receiver.committed(term, index, plain, own != null ? own.entry().decoded() : null);
    keeper.apply(new Position(term, index, applied.version(), applied.digest()), applied.changes(), plain.length);
    return Message.EMPTY;
  }

  /** A majority without this member may have committed an entry that is not synced to disk here yet. */
  private long synced() {
    return division.getRaftLog().getFlushIndex();
  }

  /** Called before entries are truncated from the log. */
  @Override
  public DataApi data() {
    return new DataApi() {
      @Override
      public CompletableFuture<Void> truncate(long index) {
        try {
          mark.truncating(index);
          return CompletableFuture.completedFuture(null);
        } catch (IOException refused) {
          receiver.failed(refused);
          return CompletableFuture.failedFuture(refused);
        }
      }
    };
  }

  /** Configuration entries do not change the state, but they advance the position. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (index > keeper.applied().index()) {
      keeper.skip(term, index);
    }
  }

  @Override
  public TermIndex getLastAppliedTermIndex() {
    Position applied = keeper.applied();
    return TermIndex.valueOf(applied.term(), applied.index());
  }

  /** Returns the index of a snapshot taken since the last call, once, so that Ratis can purge its log; otherwise none. */
  @Override
  public long takeSnapshot() {
    SnapshotInfo latest = snapshots.getLatestSnapshot();
    if (latest == null || latest.getIndex() <= reportedSnapshot) {
      return RaftLog.INVALID_LOG_INDEX;
    }
    reportedSnapshot = latest.getIndex();
    return reportedSnapshot;
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  @Override
  public SnapshotInfo getLatestSnapshot() {
    return snapshots.getLatestSnapshot();
  }

  /** Ratis calls this just before a received snapshot replaces the others, and rejects the snapshot if it throws. */
  @Override
  public void pause() {
    try {
      snapshots.verifyReceived(sealer);
    } catch (IOException rejected) {
      throw new UncheckedIOException(rejected);
    }
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    keeper.suspend();
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void reinitialize() throws IOException {
    try {
      keeper.restore();
      Position position = keeper.applied();
      keeper.read(objects -> receiver.installed(position.version(), position.digest(), objects));
      getLifeCycle().startAndTransition(() -> { });
    } catch (IOException | RuntimeException failure) {
      receiver.failed(failure);
      throw failure;
    }
  }

  /** Queries through Ratis only check that the state has been applied far enough. */
  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    hint.run();
  }

  /** Nothing later is applied if the members are not on disk, so that their entry stays in the log. */
  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
    try {
      members.confirm(LogEntryProto.newBuilder().setTerm(term).setIndex(index).setConfigurationEntry(configuration).build());
    } catch (IOException refused) {
      receiver.failed(refused);
      throw new UncheckedIOException(refused);
    }
    hint.run();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    hint.run();
  }

  @Override
  public void notifyLeaderReady() {
    hint.run();
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    receiver.failed(WriteFailure.of(mark.directory(), "the Raft log", cause));
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServers) {
    receiver.failed(allServers ? new IOException("the Raft server was shut down") : new MemberRemovedException());
  }
}
