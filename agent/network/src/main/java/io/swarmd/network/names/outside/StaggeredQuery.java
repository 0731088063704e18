package io.swarmd.network.names.outside;

import io.swarmd.network.names.wire.Received.Question;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.xbill.DNS.Rcode;

/** Sends a query to one server after another, without waiting for their timeouts. */
final class StaggeredQuery {

  private static final Duration NEXT_SERVER_DELAY = Duration.ofMillis(300);

  /** Clients repeat a failed query up to five times, so a full timeout for servers known to be dead would add up. */
  private static final Duration DEAD_SERVER_WAIT = Duration.ofMillis(300);

  private final Upstreams servers;
  private final Question question;
  private final CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();
  private final List<CompletableFuture<?>> started = new ArrayList<>();

  StaggeredQuery(Upstreams servers, Question question) {
    this.servers = servers;
    this.question = question;
  }

  /** Returns the first answer. Blocks. */
  Optional<byte[]> run(List<InetSocketAddress> order) {
    CompletableFuture<Void> preferred = CompletableFuture.completedFuture(null);
    List<CompletableFuture<?>> awaited = new ArrayList<>();
    for (InetSocketAddress server : order) {
      CompletableFuture<Optional<byte[]>> response = CompletableFuture.supplyAsync(
          () -> servers.query(server, question).filter(StaggeredQuery::isAnswer), Thread::startVirtualThread);
      started.add(response);
      CompletableFuture<Void> handled = accept(response, preferred);
      awaited.add(servers.isDead(server) ? atMost(handled, DEAD_SERVER_WAIT) : handled);
      if (!servers.isSuspect(server)) {
        preferred = CompletableFuture.allOf(preferred, handled);
      }
      atMost(CompletableFuture.anyOf(answer, handled), NEXT_SERVER_DELAY).join();
      if (answer.isDone()) {
        break;
      }
    }
    CompletableFuture.anyOf(answer, all(awaited)).join();
    return answer.getNow(Optional.empty());
  }

  /** "No such name" waits for the earlier servers: a slow private server may know a name that a public one does not. */
  private CompletableFuture<Void> accept(CompletableFuture<Optional<byte[]>> response, CompletableFuture<Void> preferred) {
    return response.thenCompose(received -> received.filter(bytes -> AnswerCache.code(bytes) == Rcode.NXDOMAIN).isPresent()
        ? preferred.thenApply(_ -> received) : response)
        .thenAccept(received -> received.ifPresent(_ -> answer.complete(received)));
  }

  /** Runs the action when the query uses no more sockets, which may be seconds after its answer. */
  void whenFinished(Runnable action) {
    var _ = all(started).whenComplete((_, _) -> action.run());
  }

  private static CompletableFuture<Void> all(List<CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  private static CompletableFuture<?> atMost(CompletableFuture<?> future, Duration timeout) {
    return future.copy().completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** After an error of one server, the next one is tried. */
  private static boolean isAnswer(byte[] response) {
    int code = AnswerCache.code(response);
    return code != Rcode.SERVFAIL && code != Rcode.REFUSED;
  }
}
