package io.swarmd.raftstore.transport;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the log to one follower, on its own thread. It sends only heartbeats until the follower answers, then a snapshot when the
 * log no longer reaches back far enough, then batches of entries, several in flight. A batch is sent at once when none is in
 * flight; otherwise at most one per millisecond, so that batches grow under load. Heartbeats are sent only when due.
 */
final class StreamAppender extends LogAppenderBase implements EntryStreams.Listener {

  private static final Logger log = LoggerFactory.getLogger(StreamAppender.class);

  private static final long MAX_RETRY_PAUSE_MILLIS = 500;
  private static final int MAX_READ_FAILURES = 3;
  private static final long MAX_DISAGREEMENT_PAUSE_MILLIS = 100;
  /** How soon a follower learns the new commit index when nothing else is sent to it. */
  private static final long COMMIT_NEWS_MILLIS = 25;

  private final Outgoing outgoing;
  private final long heartbeatMillis;
  private final SnapshotSender snapshots;
  private final AtomicLong callIds = new AtomicLong();
  private final WakeUp wakeUp = new WakeUp();
  /** Held whenever the follower's next index and the window change together. */
  private final Object lock = new Object();
  private final Window window = new Window();
  private volatile EntryStreams streams;
  /** The latest term in which the follower refused. */
  private volatile long followerTerm;
  /** The follower's commit index when it last refused entries. It has synced its log at least so far. */
  private volatile long commitAtRefusal = RaftLog.INVALID_LOG_INDEX;
  private int failures;
  private int readFailures;
  private int disagreements;
  /** The pause before reconnecting; heartbeats continue while only entries are held back. */
  private final Delay reconnecting = new Delay();
  private final Delay sendingEntries = new Delay();

  StreamAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, Outgoing outgoing) {
    super(server, leader, follower);
    this.outgoing = outgoing;
    this.heartbeatMillis = outgoing.lease().heartbeat().toMillis();
    this.snapshots = new SnapshotSender(this, outgoing);
  }

  @Override
  public void run() throws InterruptedException, IOException {
    outgoing.stillLeading().onStarted(this);
    try {
      while (isRunning()) {
        long pause = stepOrWait();
        getLeaderState().checkHealth(getFollower());
        if (pause > 0) {
          wakeUp.await(pause);
        }
      }
    } finally {
      outgoing.stillLeading().onStopped(this);
      if (streams != null) {
        streams.end(new IllegalStateException("the appender has stopped"));
      }
    }
  }

  /** Ratis would restart a failed appender, and then count a joining peer as caught up. */
  private long stepOrWait() throws InterruptedException, IOException {
    try {
      return step();
    } catch (RaftLogIOException unreadable) {
      // A segment that was just purged fails once.
      if (isRunning() && ++readFailures >= MAX_READ_FAILURES) {
        outgoing.host().logUnreadable(unreadable);
      }
      sendingEntries.set(MAX_RETRY_PAUSE_MILLIS);
      return 1;
    }
  }

  /** Sends what can be sent now; returns how long to wait for the next step, in milliseconds. */
  private long step() throws InterruptedException, IOException {
    if (!connected()) {
      return Math.max(1, reconnecting.leftMillis());
    }
    heartbeatIfDue();
    if (!streams.answered()) {
      return untilHeartbeat();
    }
    long held = sendingEntries.leftMillis();
    if (held > 0) {
      return Math.min(held, untilHeartbeat());
    }
    failures = 0;
    if (shouldInstallSnapshot() != null) {
      if (!snapshots.send()) {
        sendingEntries.set(MAX_RETRY_PAUSE_MILLIS);
      }
      return 0;
    }
    if (!hasAppendEntries() || windowFull() || !streams.ready()) {
      return untilHeartbeat();
    }
    long early = hasPendingDataRequests() ? getRemainingWaitTime().toLong(TimeUnit.MILLISECONDS) : 0;
    return early > 0 ? early : send(false) ? 0 : 1;
  }

  private boolean connected() {
    if (streams != null && streams.alive() && !overdue()) {
      return true;
    }
    if (streams != null) {
      dropStreams();
    }
    if (reconnecting.leftMillis() > 0) {
      return false;
    }
    try {
      PeerConnection connection = outgoing.peers().connection(getFollowerId());
      connection.reconnectNow();
      streams = new EntryStreams(this);
      streams.open(connection, acknowledged());
      return streams.alive();
    } catch (IOException unknown) {
      log.debug("{}: {}", this, unknown.getMessage());
      reconnecting.set(MAX_RETRY_PAUSE_MILLIS);
      return false;
    }
  }

  /** A follower that has less stops to be repaired. While the quorum depends on it, it catches up instead. */
  private long acknowledged() {
    boolean dispensable = outgoing.stillLeading()
        .hasMajority(getServer(), outgoing.timeout().multipliedBy(2), peer -> !peer.equals(getFollowerId()));
    return dispensable ? Math.max(getFollower().getMatchIndex(), outgoing.durableIndex(getFollowerId())) : -1;
  }

  private boolean overdue() {
    synchronized (lock) {
      return window.overdue(outgoing.timeout().toMillis());
    }
  }

  /** Drops the streams; requests in flight on them are sent again. */
  private void dropStreams() {
    EntryStreams over = streams;
    over.end(new TimeoutException("no answer in time"));
    synchronized (lock) {
      streams = null;
      window.firstIndex().ifPresent(
          first -> getFollower().setNextIndex(Math.max(first, getFollower().getMatchIndex() + 1)));
      window.clear();
    }
    failures++;
    outgoing.host().streamFailed();
    getFollower().getErrorState().updateErrorCount(true);
    log.debug("{}: streams ended: {}", this, String.valueOf(over.cause()));
    reconnecting.set(Math.min(MAX_RETRY_PAUSE_MILLIS, 20L << Math.min(failures, 6)));
  }

  private boolean windowFull() {
    synchronized (lock) {
      return window.full();
    }
  }

  /** Sends a heartbeat when one is due. First steps down if the follower reported a later term. */
  void heartbeatIfDue() throws IOException {
    if (followerTerm > 0) {
      onFollowerTerm(followerTerm);
      followerTerm = 0;
    }
    EntryStreams current = streams;
    if (untilHeartbeat() <= 0 && current != null && current.alive()) {
      send(true);
    }
  }

  /** More often than Ratis would, because its lease is longer. */
  @Override
  public long getHeartbeatWaitTimeMs() {
    long usual = super.getHeartbeatWaitTimeMs();
    long sinceAnswer = getFollower().getLastRespondedAppendEntriesSendTime().elapsedTimeMs();
    long sinceHeartbeat = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
    return Math.min(usual, heartbeatMillis - Math.min(sinceAnswer, sinceHeartbeat));
  }

  /** Milliseconds until the next heartbeat is due. */
  long untilHeartbeat() {
    long due = getHeartbeatWaitTimeMs();
    if (due > COMMIT_NEWS_MILLIS && owesCommitNews()) {
      long sinceLast = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
      return Math.max(0, COMMIT_NEWS_MILLIS - sinceLast);
    }
    return due;
  }

  private boolean owesCommitNews() {
    return !hasPendingDataRequests() && !hasAppendEntries()
        && getFollower().getCommitIndex() < getRaftLog().getLastCommittedIndex();
  }

  /** Returns whether anything was sent; no batch is when the log has just been truncated. */
  private boolean send(boolean heartbeat) throws IOException {
    EntryStreams current = streams;
    AppendEntriesRequestProto request;
    // First, so that a heartbeat requested from now on is not lost.
    resetHeartbeatTrigger();
    synchronized (lock) {
      request = newAppendEntriesRequest(callIds.getAndIncrement(), heartbeat);
      if (request == null) {
        return false;
      }
      window.sent(request);
      int count = request.getEntriesCount();
      if (count > 0) {
        readFailures = 0;
        getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
      }
    }
    getFollower().updateLastRpcSendTime(request.getEntriesCount() == 0);
    current.send(request);
    return true;
  }

  @Override
  public void replied(EntryStreams from, AppendEntriesReplyProto reply) {
    if (from != streams || !isRunning()) {
      return;
    }
    Optional<Window.Sent> sent;
    synchronized (lock) {
      sent = window.answered(reply.getServerReply().getCallId(), reply.getIsHearbeat());
      if (reply.getResult() == AppendEntriesReplyProto.AppendResult.INCONSISTENCY) {
        sent.ifPresent(request -> resetProgress(request, reply));
      }
    }
    getFollower().updateLastRpcResponseTime();
    if (reply.getResult() != AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
      // A refusal means that another manager may lead, so it must not extend the lease.
      sent.ifPresent(request -> getFollower().updateLastRespondedAppendEntriesSendTime(request.at()));
      outgoing.stillLeading().onResponse(this);
    }
    conclude(reply, matchIndex(sent, reply));
    getLeaderState().onAppendEntriesReply(this, reply);
    wakeUp.signal();
  }

  /** The follower's log does not match, so everything in flight is void. Late replies to it find no request. */
  private void resetProgress(Window.Sent request, AppendEntriesReplyProto reply) {
    window.clear();
    commitAtRefusal = reply.getFollowerCommit();
    getFollower().setNextIndex(getNextIndexForInconsistency(request.firstIndex(), reply.getNextIndex()));
    disagreements++;
    if (disagreements > 2) {
      sendingEntries.set(Math.min(MAX_DISAGREEMENT_PAUSE_MILLIS, 5L * disagreements));
    }
  }

  private void conclude(AppendEntriesReplyProto reply, long matchIndex) {
    switch (reply.getResult()) {
      case SUCCESS -> {
        disagreements = 0;
        getFollower().getErrorState().updateErrorCount(false);
        getLeaderState().onFollowerCommitIndex(getFollower(), reply.getFollowerCommit());
        if (getFollower().updateMatchIndex(matchIndex)) {
          getFollower().updateNextIndex(matchIndex + 1);
          getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
      }
      case NOT_LEADER -> followerTerm = reply.getTerm();
      default -> log.debug("{}: {}", this, reply.getResult());
    }
  }

  /**
   * How far a successful reply proves the follower's log to be equal and synced. A follower refuses entries that it has
   * committed, so after a lost reply it never acknowledges them, and Ratis would neither add it nor transfer leadership to it
   * until the next write. A heartbeat proves that the logs are equal, and the refusal that they are synced.
   */
  private long matchIndex(Optional<Window.Sent> request, AppendEntriesReplyProto reply) {
    if (!reply.getIsHearbeat()) {
      return reply.getMatchIndex();
    }
    return Math.min(commitAtRefusal, request.map(Window.Sent::previousIndex).orElse(RaftLog.INVALID_LOG_INDEX));
  }

  @Override
  public void changed() {
    wakeUp.signal();
  }

  /** Waits for a signal, at most this long. */
  void await(long millis) throws InterruptedException {
    wakeUp.await(millis);
  }

  @Override
  public void notifyLogAppender() {
    wakeUp.signal();
  }

  @Override
  public boolean hasPendingDataRequests() {
    synchronized (lock) {
      return window.hasBatches();
    }
  }

  @Override
  public long getCallId() {
    return callIds.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return (left, right) -> Long.signum(left - right);
  }

  /** A signal that is kept until a thread waits for it. With Ratis' own, a signal between the check and the wait is lost. */
  private static final class WakeUp {

    private final Semaphore signals = new Semaphore(0);

    void signal() {
      if (signals.availablePermits() == 0) {
        signals.release();
      }
    }

    /** Waits at most this long for a signal; clears all signals given so far. */
    void await(long millis) throws InterruptedException {
      signals.tryAcquire(Math.max(1, millis), TimeUnit.MILLISECONDS);
      signals.drainPermits();
    }
  }

  /** The requests sent to one follower and not answered yet. Guarded by its owner's lock. */
  private static final class Window {

    /** The most batches of entries in flight to one follower; more wait in the log. */
    static final int MAX_BATCHES = 32;
    /** The most bytes of entries in flight to one follower; one more batch may exceed it. */
    static final long MAX_BYTES = 8L << 20;

    /** A request in flight. An index that it lacks, such as the first of a heartbeat, is {@link RaftLog#INVALID_LOG_INDEX}. */
    record Sent(long previousIndex, long firstIndex, int bytes, Timestamp at) {
      boolean heartbeat() {
        return firstIndex == RaftLog.INVALID_LOG_INDEX;
      }
    }

    private final Map<Long, Sent> batches = new LinkedHashMap<>();
    private final Map<Long, Sent> heartbeats = new LinkedHashMap<>();
    private long bytes;

    void sent(AppendEntriesRequestProto request) {
      boolean heartbeat = request.getEntriesCount() == 0;
      long previousIndex = request.hasPreviousLog() ? request.getPreviousLog().getIndex() : RaftLog.INVALID_LOG_INDEX;
      Sent sent = new Sent(previousIndex, heartbeat ? RaftLog.INVALID_LOG_INDEX : request.getEntries(0).getIndex(),
          heartbeat ? 0 : request.getSerializedSize(), Timestamp.currentTime());
      (heartbeat ? heartbeats : batches).put(request.getServerRequest().getCallId(), sent);
      bytes += sent.bytes();
    }

    /** Removes the request that was answered; empty if it was dropped before. */
    Optional<Sent> answered(long callId, boolean heartbeat) {
      Sent sent = (heartbeat ? heartbeats : batches).remove(callId);
      if (sent != null) {
        bytes -= sent.bytes();
      }
      return Optional.ofNullable(sent);
    }

    boolean hasBatches() {
      return !batches.isEmpty();
    }

    boolean full() {
      return batches.size() >= MAX_BATCHES || bytes >= MAX_BYTES;
    }

    /** The first index in flight. */
    Optional<Long> firstIndex() {
      return batches.values().stream().findFirst().map(Sent::firstIndex);
    }

    /** Whether the oldest heartbeat has waited longer than this for its reply, or the oldest batch ten times as long. */
    boolean overdue(long millis) {
      return oldest(heartbeats) > millis || oldest(batches) > 10 * millis;
    }

    private static long oldest(Map<Long, Sent> requests) {
      return requests.values().stream().findFirst().map(sent -> sent.at().elapsedTimeMs()).orElse(0L);
    }

    void clear() {
      batches.clear();
      heartbeats.clear();
      bytes = 0;
    }
  }

  /** A pause during which something must not be done. */
  private static final class Delay {

    private volatile long untilNanos = System.nanoTime();

    /** Starts the pause now. */
    void set(long millis) {
      untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Zero or negative when it is over. */
    long leftMillis() {
      return TimeUnit.NANOSECONDS.toMillis(untilNanos - System.nanoTime());
    }
  }
}
