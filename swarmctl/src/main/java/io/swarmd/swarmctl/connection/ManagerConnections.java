package io.swarmd.swarmctl.connection;

import io.grpc.StatusRuntimeException;
import io.swarmd.http.HttpHead;
import io.swarmd.http.Multiplexer;
import io.swarmd.http.Multiplexer.Substream;
import io.swarmd.http.SinkOutputStream;
import io.swarmd.proto.CallFrame;
import io.swarmd.swarmctl.connection.ApiEndpoint.Connection;
import java.io.IOException;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The connections to a manager's Docker API: streams of a single one, or a few reused ones if the manager is older than 0.5.
 * Thread-safe.
 */
final class ManagerConnections {

  /** An older manager takes the upgrade for an incomplete call, so it keeps the connection and audits no rejection. */
  private static final String UPGRADE_PATH = CallFrame.PATH + "swarmd.v1.Streams/Open";
  /** sshd drops connections while ten others are logging in. */
  private static final int MAX_SEPARATE_REQUESTS = 4;
  /** A busy server closes a connection that was idle for 2 s, and an interrupted call must not be retried. */
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  /** That risk is smaller than the cost of another login, which may prompt. */
  private static final long MAX_SSH_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
  /** Calls within this time share a failure, so that a wrong password is asked for only once. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Queue<Multiplexer> SHARED = new ConcurrentLinkedQueue<>();

  /** A request with its response. */
  interface Exchange<T> {
    T over(Connection connection) throws IOException;
  }

  private record Idle(Connection connection, long sinceNanos) {}

  private final ManagerChoice managers;
  private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();
  private final Semaphore separateRequests = new Semaphore(MAX_SEPARATE_REQUESTS);
  /** Its result is empty for an older manager. */
  private CompletableFuture<Optional<Multiplexer>> attempt;
  private OptionalLong failureSeenNanos = OptionalLong.empty();
  private volatile boolean isMultiplexed;

  /** Starts to connect in the background. */
  ManagerConnections(ManagerChoice managers) {
    this.managers = managers;
    this.attempt = connect();
  }

  /** The caller closes or releases the connection. */
  Connection open() throws IOException {
    Optional<Multiplexer> shared = shared();
    if (shared.isPresent()) {
      Substream stream = shared.get().open();
      return new Connection(stream.input(), new SinkOutputStream(stream::write), stream);
    }
    ApiEndpoint endpoint = managers.current();
    for (Idle last = idle.pollLast(); last != null; last = idle.pollLast()) {
      if (System.nanoTime() - last.sinceNanos() < (endpoint.host().isSsh() ? MAX_SSH_IDLE_NANOS : MAX_IDLE_NANOS)) {
        return last.connection();
      }
      last.connection().close();
    }
    return endpoint.open();
  }

  /** Calls in progress fail. */
  synchronized void reconnect() {
    attempt.exceptionally(_ -> Optional.empty()).join().ifPresent(Multiplexer::close);
    for (Idle last = idle.pollLast(); last != null; last = idle.pollLast()) {
      last.connection().close();
    }
    failureSeenNanos = OptionalLong.empty();
    attempt = connect();
  }

  /** As {@link #open}, for a request that ends soon, so that others can wait for it. */
  <T> T request(Exchange<T> exchange) throws IOException {
    if (shared().isPresent()) {
      return exchange.over(open());
    }
    separateRequests.acquireUninterruptibly();
    try {
      return exchange.over(open());
    } finally {
      separateRequests.release();
    }
  }

  /** Takes a connection that is ready for another request. */
  void release(Connection connection) {
    if (isMultiplexed) {
      connection.close();
    } else {
      idle.addLast(new Idle(connection, System.nanoTime()));
    }
  }

  private synchronized Optional<Multiplexer> shared() throws IOException {
    boolean isLost = attempt.state() == Future.State.SUCCESS && attempt.resultNow().filter(Multiplexer::isClosed).isPresent();
    if (isLost || failureSeenNanos.stream().anyMatch(seen -> System.nanoTime() - seen > RETRY_NANOS)) {
      failureSeenNanos = OptionalLong.empty();
      attempt = connect();
    }
    try {
      return attempt.join();
    } catch (CompletionException failed) {
      failureSeenNanos = OptionalLong.of(failureSeenNanos.orElseGet(System::nanoTime));
      if (failed.getCause() instanceof IOException unreachable) {
        throw unreachable;
      }
      throw failed.getCause() instanceof StatusRuntimeException rejected ? rejected : failed;
    }
  }

  private CompletableFuture<Optional<Multiplexer>> connect() {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return managers.connect(this::upgrade);
      } catch (IOException failed) {
        throw new CompletionException(failed);
      }
    }, Thread.ofPlatform().daemon().name("connect")::start);
  }

  private Optional<Multiplexer> upgrade(ApiEndpoint endpoint, Connection connection) throws IOException {
    connection.send(endpoint.complete(HttpHead.request("POST", UPGRADE_PATH)).with("Connection", "Upgrade")
        .with("Upgrade", Multiplexer.PROTOCOL).encode(new byte[0]));
    GatewayResponse response = GatewayResponse.read(connection.in());
    isMultiplexed = response.upgradesTo(Multiplexer.PROTOCOL);
    if (isMultiplexed) {
      Multiplexer streams = new Multiplexer(connection.socket());
      Thread.ofPlatform().daemon().name("streams-in").start(() -> streams.receive(connection.in(), Substream::close));
      Thread.ofPlatform().daemon().name("streams-out").start(() -> streams.send(connection.out()));
      SHARED.add(streams);
      return Optional.of(streams);
    }
    if (!response.hasFrame()) {
      throw response.rejection(connection, endpoint);
    }
    CallFrame.read(connection.in(), Integer.MAX_VALUE);
    if (response.keepsConnection()) {
      release(connection);
    } else {
      connection.close();
    }
    return Optional.empty();
  }

  /** Otherwise the JVM would wait 0.3 s at exit for the threads that read. */
  static void closeAll() {
    SHARED.forEach(Multiplexer::close);
    SshProcess.stopAll();
  }
}
