package io.swarmd.agent.dispatch;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.swarmd.api.v1.ImageBytes;
import io.swarmd.http.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Lets a feature of the node call a manager with a generated blocking stub. Each stream has its own connection, so that
 * heartbeats never wait behind an image or a volume. Unary calls that overlap share one: tasks start together, and each would
 * else cost both nodes a TLS handshake. Thread-safe.
 */
public final class ManagerRpc {

  /** Managers relay few images at a time, so a stream may be queued. Without a timeout, a dead manager would block it. */
  private static final int IDLE_TIMEOUT_MINUTES = 10;

  private final DispatcherConnections managers;
  /** The connection that the next unary call may use too. */
  private Optional<Shared> current = Optional.empty();

  /** A connection that ends with its last call. */
  private static final class Shared {

    private final DispatcherClient manager;
    private int calls;
    private boolean available = true;

    Shared(DispatcherClient manager) {
      this.manager = manager;
    }
  }

  public ManagerRpc(DispatcherConnections managers) {
    this.managers = managers;
  }

  /** The text of a failure, for users. */
  public static String reason(Status status) {
    return Objects.requireNonNullElse(status.getDescription(), status.getCode().toString());
  }

  private DispatcherClient connect() {
    try {
      return managers.connect(Runnable::run);
    } catch (RuntimeException none) {
      throw Status.UNAVAILABLE.withDescription(none.getMessage()).withCause(none).asRuntimeException();
    }
  }

  /** Makes a unary call. Throws a {@link StatusRuntimeException} if it fails or no manager is known. */
  public <T> T call(Function<Channel, T> stub) {
    Shared connection = acquire();
    Status.Code outcome = Status.Code.OK;
    try {
      return stub.apply(connection.manager.channel());
    } catch (StatusRuntimeException failure) {
      outcome = failure.getStatus().getCode();
      throw failure;
    } finally {
      release(connection, outcome);
    }
  }

  private synchronized Shared acquire() {
    Shared connection = current.orElseGet(() -> new Shared(connect()));
    current = Optional.of(connection);
    connection.calls++;
    return connection;
  }

  /** After a failure, the next call chooses a manager again. */
  private synchronized void release(Shared connection, Status.Code outcome) {
    connection.calls--;
    connection.available &= outcome != Status.Code.UNAVAILABLE;
    if (connection.calls == 0 || outcome != Status.Code.OK) {
      current = current.filter(other -> other != connection);
    }
    if (connection.calls == 0) {
      connection.manager.close(connection.available);
    }
  }

  /** Opens a stream of bytes. Closing it, from any thread, cancels the call. */
  public InputStream stream(Function<Channel, BlockingClientCall<?, ImageBytes>> stub) throws IOException {
    try {
      DispatcherClient manager = connect();
      return new Bytes(manager, stub.apply(manager.channel()));
    } catch (StatusRuntimeException failure) {
      throw new IOException(reason(failure.getStatus()), failure);
    }
  }

  private static final class Bytes extends BulkInputStream {

    private final DispatcherClient manager;
    private final BlockingClientCall<?, ImageBytes> call;
    private ByteString unread = ByteString.EMPTY;
    private volatile boolean available = true;

    Bytes(DispatcherClient manager, BlockingClientCall<?, ImageBytes> call) {
      this.manager = manager;
      this.call = call;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      while (unread.isEmpty() && length > 0) {
        ImageBytes message = next();
        if (message == null) {
          return -1;
        }
        unread = message.getData();
      }
      int taken = Math.min(length, unread.size());
      unread.substring(0, taken).copyTo(target, offset);
      unread = unread.substring(taken);
      return taken;
    }

    /** Returns null at the end of the stream. */
    private ImageBytes next() throws IOException {
      try {
        return call.read(IDLE_TIMEOUT_MINUTES, TimeUnit.MINUTES);
      } catch (StatusException failure) {
        available = failure.getStatus().getCode() != Status.Code.UNAVAILABLE;
        throw new IOException(reason(failure.getStatus()), failure);
      } catch (TimeoutException silence) {
        throw new IOException("no data received for " + IDLE_TIMEOUT_MINUTES + " minutes", silence);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }

    @Override
    public void close() {
      boolean succeeded = available;
      call.cancel("ended by the agent", null);
      manager.close(succeeded);
    }
  }
}
