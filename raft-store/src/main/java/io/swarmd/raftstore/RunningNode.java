package io.swarmd.raftstore;

import io.swarmd.raftstore.consistency.StateComparison;
import io.swarmd.raftstore.election.EarlyElection;
import io.swarmd.raftstore.transport.Outgoing;
import io.swarmd.raftstore.transport.PeerId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/** This manager's Ratis server while it runs. */
record RunningNode(RaftServer server, RaftServer.Division division, RaftGroupId groupId, PeerId self, Outgoing outgoing,
    EarlyElection elections, StateComparison comparison) {

  /**
   * Stops without applying the remaining committed entries, which stay in the log. Ratis would wait for them, and forever if one
   * of them fails during the stop.
   */
  void close() throws IOException {
    try (server) {
      Object updater = ((Supplier<?>) RatisFields.read(division, "state", "stateMachineUpdater")).get();
      @SuppressWarnings("unchecked")
      AtomicReference<Long> stopIndex = (AtomicReference<Long>) RatisFields.read(updater, "stopIndex");
      stopIndex.set(Long.MIN_VALUE);
      ((AwaitForSignal) RatisFields.read(updater, "awaitForSignal")).signal();
    }
  }

  DivisionInfo info() {
    return division.getInfo();
  }

  long lastLoggedIndex() {
    try {
      return division.getRaftLog().getNextIndex() - 1;
    } catch (IllegalArgumentException | IllegalStateException closed) {
      return -1;
    }
  }

  /** Whether the caller's node is a member, under any raft id. */
  boolean hasMemberOnNodeOf(RaftRpcRequestProto call) {
    String nodeId = PeerId.parse(call.getRequestorId().toStringUtf8()).nodeId();
    return division.getRaftConf().getAllPeers().stream().anyMatch(peer -> PeerId.of(peer.getId()).nodeId().equals(nodeId));
  }

  boolean leadsIn(long term) {
    return info().isLeader() && info().getCurrentTerm() == term;
  }

  /** Completes once it is confirmed that this manager still leads, or at once when it does not believe that it leads. */
  CompletableFuture<Void> stillLeads() {
    return info().isLeader() ? outgoing.stillLeading().confirm(division) : CompletableFuture.completedFuture(null);
  }

  /**
   * Submits a request to Ratis on the calling thread. Ratis' server would pass it to another thread and wait. The group's
   * division accepts requests too, but that is not part of Ratis' API; if it does not, the server is used.
   */
  CompletableFuture<RaftClientReply> submit(RaftClientRequest request) throws IOException {
    return division instanceof RaftClientAsynchronousProtocol member
        ? member.submitClientRequestAsync(request) : server.submitClientRequestAsync(request);
  }
}
