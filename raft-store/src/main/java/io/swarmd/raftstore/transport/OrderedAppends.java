package io.swarmd.raftstore.transport;

import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Passes the entries of all streams to Ratis, one request at a time. Ratis checks a request and appends it in two steps, between
 * which it may vote. It acknowledges repeated entries at once, also while it is still writing them.
 */
public final class OrderedAppends {
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

  private final BiPredicate<TermIndex, Long> mayAcknowledge;
  private RaftServerAsynchronousProtocol writer;
  private CompletableFuture<?> earlierWrites;

  /** @param mayAcknowledge whether the log has synced an entry, and this manager is still in the leader's term */
  public OrderedAppends(BiPredicate<TermIndex, Long> mayAcknowledge) {
    this.mayAcknowledge = mayAcknowledge;
  }

  /** Replies with success only after the request's last entry is synced. A heartbeat does not wait for the disk. */
  public CompletableFuture<AppendEntriesReplyProto> append(RaftServerAsynchronousProtocol server,
      AppendEntriesRequestProto request) throws IOException {
    if (request.getEntriesCount() == 0) {
      return server.appendEntriesAsync(request);
    }
    synchronized (this) {
      CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(request);
      CompletableFuture<?> written = CompletableFuture.allOf(writesOf(server), reply).handle((_, _) -> null);
      earlierWrites = written;
      return reply.thenCompose(result -> result.getResult() == AppendResult.SUCCESS
          ? written.thenCompose(_ -> confirm(result, request)) : reply);
    }
  }

  /**
   * Installs a snapshot while no write is queued. Ratis would discard queued writes and never complete them. This manager would
   * then acknowledge no entry again, and start no election.
   */
  public synchronized <R> R betweenWrites(RaftServerAsynchronousProtocol server, CheckedSupplier<R, IOException> install)
      throws IOException, InterruptedException {
    try {
      writesOf(server).get(WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException unfinished) {
      throw new IOException("the disk is still writing earlier entries", unfinished);
    }
    return install.get();
  }

  /** A server that was closed never completes its queued writes either. */
  private CompletableFuture<?> writesOf(RaftServerAsynchronousProtocol server) {
    if (!server.equals(writer)) {
      writer = server;
      earlierWrites = CompletableFuture.completedFuture(null);
    }
    return earlierWrites;
  }

  /** An earlier write may have failed, or a new leader may have been elected without the entry, or have replaced it. */
  private CompletableFuture<AppendEntriesReplyProto> confirm(AppendEntriesReplyProto reply, AppendEntriesRequestProto request) {
    if (mayAcknowledge.test(TermIndex.valueOf(request.getEntriesList().getLast()), request.getLeaderTerm())) {
      return CompletableFuture.completedFuture(reply);
    }
    return CompletableFuture.failedFuture(
        Status.UNAVAILABLE.withDescription("the entries were not stored in this term: send them again").asException());
  }
}
