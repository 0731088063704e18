package io.swarmd.raftstore;

import io.swarmd.loop.EventLoop;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.raftstore.state.Position;
import io.swarmd.raftstore.state.StateKeeper;
import io.swarmd.store.ReplicatedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.DivisionInfo;

/** The store's replicated log, implemented with Ratis. */
final class RatisLog implements ReplicatedLog {

  private static final Duration VERIFY_PERIOD = Duration.ofDays(1);

  private final RaftNode node;
  private final StateKeeper keeper;
  private final RatisAppender proposer;
  private final EventLoop watch;
  private final ClientId reader = ClientId.randomId();
  private final AtomicLong reads = new AtomicLong();
  private volatile LockedListener receiver;
  private volatile Leadership leadership;

  RatisLog(RaftNode node, StateKeeper keeper, Sealer sealer, String clusterId, EventLoop watch) {
    this.node = node;
    this.keeper = keeper;
    this.watch = watch;
    this.proposer = new RatisAppender(node, sealer, clusterId);
  }

  /**
   * {@inheritDoc}
   *
   * @throws UncheckedIOException with one clear line when log or state cannot be used
   */
  @Override
  public void start(Listener listener) {
    receiver = new LockedListener(listener);
    Position position = keeper.applied();
    try {
      keeper.read(objects -> receiver.installed(position.version(), position.digest(), objects));
      keeper.start();
      leadership = new Leadership(node, receiver);
      node.start(receiver);
      keeper.verify();
      verifyPeriodically();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure.getMessage(), failure);
    }
  }

  private void verifyPeriodically() {
    watch.schedule(VERIFY_PERIOD, () -> {
      files().verify();
      verifyPeriodically();
    });
  }

  /** The applied state can no longer be written. */
  void stateFailed(Throwable cause) {
    files().reportDeletionOr(() -> failed(cause));
  }

  FileChecks files() {
    return node.files();
  }

  StateKeeper keeper() {
    return keeper;
  }

  void beforeStoring(Runnable task) {
    keeper.beforeWriting(task);
  }

  /** Checks whether leadership was won or lost; on the watch loop. */
  void look() {
    Leadership started = leadership;
    if (started != null) {
      node.running().ifPresent(running -> running.comparison().compareIfDue());
      started.look();
      node.running().ifPresent(proposer::failAbandoned);
      node.look();
    }
  }

  /** Whether the only member leads, and has applied all entries. Call this on the loop of {@link #look}. */
  boolean isIdleAlone() {
    Leadership started = leadership;
    Optional<RunningNode> running = node.running();
    if (started == null || started.reported.isEmpty() || running.isEmpty() || !running.get().info().isAlive()) {
      return false;
    }
    return running.get().division().getRaftConf().getAllPeers().size() == 1
        && keeper.applied().index() >= running.get().lastLoggedIndex();
  }

  /** The state can no longer be written to disk. */
  void failed(Throwable cause) {
    LockedListener started = receiver;
    if (started != null) {
      started.failed(cause);
    }
  }

  @Override
  public CompletableFuture<Void> append(Entry entry) {
    return proposer.append(entry);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    RunningNode running = node.running().orElse(null);
    if (running == null) {
      return CompletableFuture.failedFuture(new IOException("this manager is not part of the group yet"));
    }
    if (running.info().isLeader() && !running.info().isLeaderReady()) {
      // A group of one would answer with the state committed before its restart.
      return CompletableFuture.failedFuture(new IOException("this manager has only just become the leader"));
    }
    return running.comparison().mayServe().thenCompose(_ -> running.stillLeads()).thenCompose(sure -> read(running));
  }

  private CompletableFuture<Void> read(RunningNode running) {
    RaftClientRequest read = RaftClientRequest.newBuilder().setClientId(reader).setCallId(reads.incrementAndGet())
        .setServerId(running.server().getId()).setGroupId(running.groupId())
        .setType(RaftClientRequest.readRequestType()).setMessage(Message.EMPTY).build();
    try {
      return running.submit(read).thenCompose(reply -> reply.isSuccess()
          ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(reply.getException()));
    } catch (IOException | RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /** Stops this member; part of {@link RaftLog#close}. */
  @Override
  public void close() {
    watch.close();
    try {
      node.close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } finally {
      keeper.close();
    }
  }

  /**
   * Notifies the store of leadership. Ratis' callbacks come late and out of order, so each one only triggers a check of role and
   * term on one loop (C1). Used on that loop only.
   */
  private static final class Leadership {

    private final RaftNode node;
    private final LockedListener receiver;
    private OptionalLong reported = OptionalLong.empty();

    Leadership(RaftNode node, LockedListener receiver) {
      this.node = node;
      this.receiver = receiver;
    }

    void look() {
      OptionalLong now = node.running().map(Leadership::leading).orElse(OptionalLong.empty());
      if (now.equals(reported)) {
        return;
      }
      boolean led = reported.isPresent();
      reported = now;
      if (led) {
        receiver.following();
      }
      now.ifPresent(receiver::leading);
    }

    /**
     * The term in which this member leads, with that term's first entry and so all earlier ones applied. The term is read twice:
     * role and readiness belong to it only if it did not change in between.
     */
    private static OptionalLong leading(RunningNode running) {
      DivisionInfo info = running.info();
      long before = info.getCurrentTerm();
      boolean leads = info.isLeader() && info.isLeaderReady() && running.comparison().mayLead(before);
      return leads && info.getCurrentTerm() == before ? OptionalLong.of(before) : OptionalLong.empty();
    }
  }
}
