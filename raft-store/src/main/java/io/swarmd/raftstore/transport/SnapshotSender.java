package io.swarmd.raftstore.transport;

import io.swarmd.loop.FailureCause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a snapshot to one follower, chunk by chunk, with heartbeats in between when a chunk takes long. */
final class SnapshotSender {

  private static final Logger log = LoggerFactory.getLogger(SnapshotSender.class);

  private final StreamAppender appender;
  private final Outgoing outgoing;

  SnapshotSender(StreamAppender appender, Outgoing outgoing) {
    this.appender = appender;
    this.outgoing = outgoing;
  }

  /** Returns whether the follower has the whole snapshot; if not, try again later. */
  boolean send() throws InterruptedException {
    try {
      await(outgoing.host().verifySnapshots());
      SnapshotInfo snapshot = appender.getServer().getStateMachine().getLatestSnapshot();
      log.info("{}: sends snapshot {}", appender, snapshot.getTermIndex());
      for (InstallSnapshotRequestProto chunk
          : appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)) {
        InstallSnapshotReplyProto reply = deliver(chunk);
        appender.getFollower().updateLastRpcResponseTime();
        switch (reply.getResult()) {
          case SUCCESS, IN_PROGRESS -> { }
          case ALREADY_INSTALLED -> {
            return installed(snapshot);
          }
          case NOT_LEADER -> {
            appender.onFollowerTerm(reply.getTerm());
            return false;
          }
          default -> {
            log.warn("manager {} rejected the snapshot, retrying: it responded {}", follower(),
                reply.getResult());
            return false;
          }
        }
      }
      return installed(snapshot);
    } catch (ExecutionException | IllegalStateException | IOException | UncheckedIOException failed) {
      log.warn("cannot send the snapshot to manager {}, retrying: {}", follower(),
          FailureCause.of(failed).getMessage());
      return false;
    }
  }

  /** The follower's address, for messages. */
  private String follower() {
    return appender.getFollower().getPeer().getAddress();
  }

  private InstallSnapshotReplyProto deliver(InstallSnapshotRequestProto chunk)
      throws InterruptedException, IOException, ExecutionException {
    appender.getFollower().updateLastRpcSendTime(false);
    return await(outgoing.installSnapshotAsync(chunk));
  }

  private <T> T await(CompletableFuture<T> reply) throws InterruptedException, IOException, ExecutionException {
    reply.whenComplete((done, failure) -> appender.changed());
    while (!reply.isDone()) {
      if (!appender.isRunning()) {
        throw new IllegalStateException("this manager no longer leads");
      }
      appender.heartbeatIfDue();
      appender.await(appender.untilHeartbeat());
    }
    return reply.get();
  }

  /**
   * Continues after the snapshot. The index is that of the snapshot sent: the reply "already installed" has a chunk's number
   * where the snapshot's index should be.
   */
  private boolean installed(SnapshotInfo snapshot) {
    FollowerInfo follower = appender.getFollower();
    long index = snapshot.getIndex();
    if (follower.getMatchIndex() < index) {
      follower.setSnapshotIndex(index);
    }
    follower.setAttemptedToInstallSnapshot();
    appender.getLeaderState().onFollowerCommitIndex(follower, index);
    appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
    return true;
  }
}
