package io.swarmd.raftstore.transport;

import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Passes the entries of all streams to Ratis, one request at a time. Ratis checks a request and appends it in two steps, and
 * acknowledges repeated entries at once, also while it is still writing them.
 */
public final class OrderedAppends {
  private final Predicate<TermIndex> isStored;
  private CompletableFuture<?> earlierWrites = CompletableFuture.completedFuture(null);

  /** @param isStored whether the log has synced an entry */
  public OrderedAppends(Predicate<TermIndex> isStored) {
    this.isStored = isStored;
  }

  /** Replies with success only after the request's last entry is synced. A heartbeat does not wait for the disk. */
  public CompletableFuture<AppendEntriesReplyProto> append(RaftServerAsynchronousProtocol server,
      AppendEntriesRequestProto request) throws IOException {
    if (request.getEntriesCount() == 0) {
      return server.appendEntriesAsync(request);
    }
    TermIndex last = TermIndex.valueOf(request.getEntriesList().getLast());
    synchronized (this) {
      CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(request);
      CompletableFuture<?> written = CompletableFuture.allOf(earlierWrites, reply).handle((_, _) -> null);
      earlierWrites = written;
      return reply.thenCompose(result -> result.getResult() == AppendResult.SUCCESS
          ? written.thenCompose(_ -> confirm(result, last)) : reply);
    }
  }

  /** An earlier write may have failed, or a new leader may have replaced the entry. */
  private CompletableFuture<AppendEntriesReplyProto> confirm(AppendEntriesReplyProto reply, TermIndex last) {
    if (isStored.test(last)) {
      return CompletableFuture.completedFuture(reply);
    }
    return CompletableFuture.failedFuture(
        Status.UNAVAILABLE.withDescription("the entries were not stored: send them again").asException());
  }
}
