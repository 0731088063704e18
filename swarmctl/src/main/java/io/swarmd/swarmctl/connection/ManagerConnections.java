package io.swarmd.swarmctl.connection;

import io.grpc.StatusRuntimeException;
import io.swarmd.http.HttpHead;
import io.swarmd.http.Multiplexer;
import io.swarmd.http.Multiplexer.Substream;
import io.swarmd.http.SinkOutputStream;
import io.swarmd.proto.CallFrame;
import io.swarmd.swarmctl.connection.ApiEndpoint.Connection;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The connections to a manager's Docker API, which are streams of a single one. Thread-safe. */
final class ManagerConnections {

  private static final String UPGRADE_PATH = CallFrame.PATH + "swarmd.v1.Streams/Open";
  /** Calls within this time share a failure, so that a wrong password is asked for only once. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Queue<Multiplexer> SHARED = new ConcurrentLinkedQueue<>();

  private final ManagerChoice managers;
  private CompletableFuture<Multiplexer> attempt;
  private OptionalLong failureSeenNanos = OptionalLong.empty();

  /** Starts to connect in the background. */
  ManagerConnections(ManagerChoice managers) {
    this.managers = managers;
    this.attempt = connect();
  }

  /** The caller closes the connection. */
  Connection open() throws IOException {
    Substream stream = shared().open();
    return new Connection(stream.input(), new SinkOutputStream(stream::write), stream);
  }

  /** Calls in progress fail. */
  synchronized void reconnect() {
    attempt.thenAccept(Multiplexer::close).exceptionally(_ -> null).join();
    failureSeenNanos = OptionalLong.empty();
    attempt = connect();
  }

  private synchronized Multiplexer shared() throws IOException {
    boolean isLost = attempt.state() == Future.State.SUCCESS && attempt.resultNow().isClosed();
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

  private CompletableFuture<Multiplexer> connect() {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return managers.connect(this::upgrade);
      } catch (IOException failed) {
        throw new CompletionException(failed);
      }
    }, Thread.ofPlatform().daemon().name("connect")::start);
  }

  private Multiplexer upgrade(ApiEndpoint endpoint, Connection connection) throws IOException {
    connection.send(endpoint.complete(HttpHead.request("POST", UPGRADE_PATH)).with("Connection", "Upgrade")
        .with("Upgrade", Multiplexer.PROTOCOL).encode(new byte[0]));
    GatewayResponse response = GatewayResponse.read(connection.in());
    if (!response.upgradesTo(Multiplexer.PROTOCOL)) {
      throw response.rejection(connection, endpoint);
    }
    Multiplexer streams = new Multiplexer(connection.socket());
    Thread.ofPlatform().daemon().name("streams-in").start(() -> streams.receive(connection.in(), Substream::close));
    Thread.ofPlatform().daemon().name("streams-out").start(() -> streams.send(connection.out()));
    SHARED.add(streams);
    return streams;
  }

  /** Otherwise the JVM would wait 0.3 s at exit for the threads that read. */
  static void closeAll() {
    SHARED.forEach(Multiplexer::close);
    SshProcess.stopAll();
  }
}
