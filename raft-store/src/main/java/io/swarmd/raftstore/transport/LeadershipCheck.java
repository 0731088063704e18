package io.swarmd.raftstore.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Timestamp;

/**
 * Confirms that a leader still leads before it answers a read: a majority must have answered a message sent within the lease, or
 * after the read arrived. Ratis' own check is not enough: once the lease is over, it does not ask again for an index that it has
 * already checked, so a leader that was paused or isolated could return outdated data. Any thread may call.
 */
public final class LeadershipCheck {

  private record PendingRead(Timestamp at, CompletableFuture<Void> confirmed) {}

  /** A follower that is asked to take over starts its election at once and ignores the lease, so until then there is no lease. */
  private static final int HANDING_OVER_LEASES = 10;

  private final Lease lease;
  private volatile Timestamp leaseFrom = Timestamp.currentTime();
  private final Set<StreamAppender> appenders = ConcurrentHashMap.newKeySet();
  private final Queue<PendingRead> waiting = new ConcurrentLinkedQueue<>();

  LeadershipCheck(Lease lease) {
    this.lease = lease;
  }

  /** Completes at once within the lease, otherwise after one round of heartbeats; fails when this manager no longer leads. */
  public CompletableFuture<Void> confirm(RaftServer.Division division) {
    Timestamp now = Timestamp.currentTime();
    boolean mayHaveLease = now.compareTo(leaseFrom) >= 0;
    if (majorityResponded(division, mayHaveLease ? now.addTimeMs(-lease.duration().toMillis()) : now)) {
      return CompletableFuture.completedFuture(null);
    }
    PendingRead pending = new PendingRead(now, new CompletableFuture<>());
    waiting.add(pending);
    appenders.forEach(StreamAppender::triggerHeartbeat);
    if (appenders.isEmpty()) {
      failAll();
    }
    return pending.confirmed();
  }

  /** Whether a majority has answered within the lease. */
  public boolean hasLease(RaftServer.Division division) {
    return hasMajority(division, lease.duration(), _ -> true);
  }

  /** Whether a majority has answered within this time, counting only some followers. */
  boolean hasMajority(RaftServer.Division division, Duration within, Predicate<RaftPeerId> counts) {
    return majorityResponded(division, Timestamp.currentTime().addTimeMs(-within.toMillis()), counts);
  }

  private boolean majorityResponded(RaftServer.Division division, Timestamp since) {
    return majorityResponded(division, since, _ -> true);
  }

  private boolean majorityResponded(RaftServer.Division division, Timestamp since, Predicate<RaftPeerId> counts) {
    Set<RaftPeerId> answered = appenders.stream()
        .filter(appender -> appender.isRunning()
            && appender.getFollower().getLastRespondedAppendEntriesSendTime().compareTo(since) >= 0)
        .map(StreamAppender::getFollowerId).filter(counts).collect(Collectors.toSet());
    answered.add(division.getId());
    RaftConfiguration members = division.getRaftConf();
    return isMajority(answered, members.getCurrentPeers())
        && (members.getPreviousPeers().isEmpty() || isMajority(answered, members.getPreviousPeers()));
  }

  private static boolean isMajority(Set<RaftPeerId> some, Collection<RaftPeer> all) {
    return 2 * all.stream().filter(peer -> some.contains(peer.getId())).count() > all.size();
  }

  /** Call when a follower is asked to start an election. */
  void handingOver() {
    leaseFrom = Timestamp.currentTime().addTimeMs(HANDING_OVER_LEASES * lease.duration().toMillis());
  }

  void onStarted(StreamAppender appender) {
    appenders.add(appender);
  }

  /** The follower of this appender has responded. */
  void onResponse(StreamAppender appender) {
    waiting.removeIf(pending -> {
      boolean confirmed = majorityResponded(appender.getServer(), pending.at());
      if (confirmed) {
        // Callbacks may take long, and this is a thread of the transport.
        pending.confirmed().completeAsync(() -> null);
      }
      return confirmed;
    });
  }

  void onStopped(StreamAppender appender) {
    appenders.remove(appender);
    if (appenders.isEmpty()) {
      failAll();
    }
  }

  private void failAll() {
    for (PendingRead pending = waiting.poll(); pending != null; pending = waiting.poll()) {
      pending.confirmed().completeExceptionally(new IOException("this manager no longer leads"));
    }
  }
}
