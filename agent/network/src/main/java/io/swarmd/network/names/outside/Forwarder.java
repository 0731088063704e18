package io.swarmd.network.names.outside;

import io.swarmd.loop.Environment;
import io.swarmd.network.names.wire.Received.Question;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Forwards the queries of one task to other DNS servers. The limits apply per task, so a task with too many queries delays only
 * itself. Identical concurrent queries are sent once.
 */
public final class Forwarder implements Upstream {

  /** The maximum number of concurrent queries. Others wait for a permit until the timeout. */
  private static final int MAX_PENDING = 256;
  private static final Duration TIMEOUT = UpstreamServer.TIMEOUT;

  /** An optional server is skipped for this time after a failure. It is not tested, because it may only forward the test. */
  private static final Duration SUSPENSION = Duration.ofSeconds(30);

  private static final Duration MAX_CACHE_AGE = Duration.ofMinutes(5);

  private final Upstreams servers;
  private final boolean optional;
  private final Semaphore permits = new Semaphore(MAX_PENDING);
  private final Map<ByteBuffer, CompletableFuture<Optional<byte[]>>> pending = new ConcurrentHashMap<>();
  private final AnswerCache cache;

  /**
   * Creates a forwarder to servers of which at least one should answer.
   *
   * @param servers in the order to try them
   */
  public Forwarder(Environment environment, Origin origin, Supplier<List<InetSocketAddress>> servers) {
    this(environment, new Upstreams(environment, origin, servers));
  }

  public Forwarder(Environment environment, Upstreams servers) {
    this(servers, false, new AnswerCache(environment, MAX_CACHE_AGE));
  }

  private Forwarder(Upstreams servers, boolean optional, AnswerCache cache) {
    this.servers = servers;
    this.optional = optional;
    this.cache = cache;
  }

  /**
   * Creates a forwarder to an optional server. While it does not answer, queries skip it. Its records are not cached, because a
   * Docker Engine gives those of containers a TTL of ten minutes.
   */
  public static Forwarder toOptional(Environment environment, Origin origin, InetSocketAddress server) {
    return new Forwarder(
        new Upstreams(environment, origin, () -> List.of(server)), true, new AnswerCache(environment, Duration.ZERO));
  }

  /** Returns the first answer of any server. */
  @Override
  public Optional<byte[]> query(Question question) {
    Optional<byte[]> known = cache.find(question.key());
    if (known.isPresent()) {
      return known;
    }
    CompletableFuture<Optional<byte[]>> ours = new CompletableFuture<>();
    CompletableFuture<Optional<byte[]>> others = pending.putIfAbsent(question.key(), ours);
    if (others != null) {
      return others.join();
    }
    Optional<byte[]> answer = Optional.empty();
    try {
      answer = queryWithPermit(question);
      answer.ifPresent(bytes -> cache.cache(question.key(), bytes));
    } finally {
      pending.remove(question.key());
      ours.complete(answer);
    }
    return answer;
  }

  private Optional<byte[]> queryWithPermit(Question question) {
    try {
      if (!permits.tryAcquire(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        return Optional.empty();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    StaggeredQuery query = new StaggeredQuery(servers, question);
    try {
      if (optional) {
        return query.run(servers.inOrder().stream().filter(server -> !servers.hasFailedWithin(server, SUSPENSION)).toList());
      }
      servers.retest();
      return query.run(servers.inOrder());
    } finally {
      query.whenFinished(permits::release);
    }
  }
}
