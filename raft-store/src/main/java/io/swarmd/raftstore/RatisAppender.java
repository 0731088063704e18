package io.swarmd.raftstore;

import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.store.EntryRejectedException;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.ReplicatedLog.Entry;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;

/**
 * Appends entries in order; for one thread (A1). Entries that cannot succeed are refused before Ratis sees them, because for
 * those Ratis makes the leader step down or loses a permit (A4). Each term writes with a new client id; otherwise Ratis could
 * take an entry for one that was already written (A6).
 */
final class RatisAppender {

  /** The most entries that are appended and not applied yet; further ones wait. Far below Ratis' own limit of 4096. */
  static final int MAX_IN_FLIGHT = 512;

  private final RaftNode node;
  private final Sealer sealer;
  private final String clusterId;
  private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
  private final PendingAppends pending = new PendingAppends();
  private long clientTerm = -1;
  private ClientId client = ClientId.randomId();
  private long callId;

  RatisAppender(RaftNode node, Sealer sealer, String clusterId) {
    this.node = node;
    this.sealer = sealer;
    this.clusterId = clusterId;
  }

  CompletableFuture<Void> append(Entry entry) {
    if (entry.bytes().length > ReplicatedLog.MAX_ENTRY_BYTES) {
      return refused("an entry of " + entry.bytes().length + " bytes is over the limit of "
          + ReplicatedLog.MAX_ENTRY_BYTES);
    }
    RunningNode running = node.running().orElse(null);
    if (running == null || !running.leadsIn(entry.term())) {
      return rejected("this manager does not lead in term " + entry.term());
    }
    SealedEntry sealed =
        SealedEntry.seal(sealer, clusterId, entry.term(), entry.baseVersion(), entry.bytes());
    inFlight.acquireUninterruptibly();
    CompletableFuture<Void> result = submit(running, request(running, new PendingEntry(entry, sealed.toBytes())));
    result.whenComplete((done, failure) -> inFlight.release());
    pending.add(result, entry.term());
    return result;
  }

  /** Call this, on any thread, when leadership may have been lost. */
  void failAbandoned(RunningNode running) {
    pending.failUnless(running::leadsIn);
  }

  private RaftClientRequest request(RunningNode running, PendingEntry proposal) {
    if (proposal.entry().term() != clientTerm) {
      clientTerm = proposal.entry().term();
      client = ClientId.randomId();
    }
    return RaftClientRequest.newBuilder().setClientId(client).setCallId(++callId)
        .setServerId(running.server().getId()).setGroupId(running.groupId())
        .setType(RaftClientRequest.writeRequestType()).setMessage(proposal).build();
  }

  private static CompletableFuture<Void> submit(RunningNode running, RaftClientRequest request) {
    try {
      return running.submit(request).thenCompose(RatisAppender::outcome);
    } catch (IOException | RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  private static CompletableFuture<Void> outcome(RaftClientReply reply) {
    if (reply.getLeaderSteppingDownException() != null) {
      return rejected("this manager hands over its leadership");
    }
    if (!reply.isSuccess()) {
      return CompletableFuture.failedFuture(reply.getException());
    }
    if (reply.getMessage() != null
        && reply.getMessage().getContent().equals(LogStateMachine.SKIPPED.getContent())) {
      return refused("the entry was appended in another term and skipped");
    }
    return CompletableFuture.completedFuture(null);
  }

  private static CompletableFuture<Void> rejected(String why) {
    return CompletableFuture.failedFuture(new EntryRejectedException(why));
  }

  private static CompletableFuture<Void> refused(String why) {
    return CompletableFuture.failedFuture(new IOException(why));
  }
}
