package io.swarmd.csi;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A client of one CSI plugin, which listens on a Unix socket. It queries the plugin's capabilities before the first call, and
 * again after a restart of the plugin. Calls do not block. They fail with a {@link StatusRuntimeException}; after a timeout the
 * outcome is unknown. Every call may be retried. Thread-safe.
 */
public final class Driver implements AutoCloseable {

  /** The timeout of queries, which a plugin answers from memory. */
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(15);
  /** The timeout of operations. A plugin may format a large disk first, and aborts that when the call ends. */
  private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(2);
  private static final long NEVER_IDLE_DAYS = 10_000;

  private final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("storage-driver", true), NioIoHandler.newFactory());
  private final UnixDomainSocketAddress address;
  private final ManagedChannel channel;
  private final Duration timeout;
  private final Runnable onExit;
  private Optional<CompletableFuture<DriverCapabilities>> capabilities = Optional.empty();

  private Driver(Path socket, Duration timeout, Runnable onExit) {
    this.timeout = timeout;
    this.onExit = onExit;
    this.address = UnixDomainSocketAddress.of(socket);
    this.channel = NettyChannelBuilder.forAddress(address)
        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
        .eventLoopGroup(thread)
        .usePlaintext()
        .overrideAuthority("localhost")
        // The open connection detects a plugin exit.
        .idleTimeout(NEVER_IDLE_DAYS, TimeUnit.DAYS)
        .directExecutor()
        .disableRetry()
        .build();
    watch(ConnectivityState.IDLE);
  }

  /** @param socket need not exist yet */
  public static Driver at(Path socket) {
    return at(socket, () -> { });
  }

  /** @param onExit called when a connected plugin has exited; must not block */
  static Driver at(Path socket, Runnable onExit) {
    return new Driver(socket, OPERATION_TIMEOUT, onExit);
  }

  /** @param timeout the timeout of every call */
  static Driver at(Path socket, Duration timeout) {
    return new Driver(socket, timeout, () -> { });
  }

  private void watch(ConnectivityState seen) {
    channel.notifyWhenStateChanged(seen, () -> {
      if (seen == ConnectivityState.READY) {
        invalidateCapabilities();
        onExit.run();
      }
      ConnectivityState now = channel.getState(false);
      if (now != ConnectivityState.SHUTDOWN) {
        watch(now);
      }
    });
  }

  /** The plugin's capabilities. They are queried once after each start of the plugin. */
  public CompletableFuture<DriverCapabilities> capabilities() {
    CompletableFuture<DriverCapabilities> asked;
    synchronized (this) {
      if (capabilities.isPresent()) {
        return capabilities.get().copy();
      }
      asked = new CompletableFuture<>();
      capabilities = Optional.of(asked);
    }
    channel.resetConnectBackoff();
    DriverCapabilities.query(this).whenComplete((found, failure) -> {
      if (failure == null) {
        asked.complete(found);
      } else {
        invalidate(asked);
        asked.completeExceptionally(failure);
      }
    });
    return asked.copy();
  }

  private synchronized void invalidateCapabilities() {
    capabilities = Optional.empty();
  }

  private synchronized void invalidate(CompletableFuture<DriverCapabilities> failed) {
    capabilities = capabilities.filter(known -> known != failed);
  }

  /** Calls the plugin once it is ready and its capabilities are known. */
  public <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
    return capabilities().thenCompose(known -> send(method, request, timeout));
  }

  /** Sends a query without waiting for the plugin to be ready. */
  <Q, A> CompletableFuture<A> query(MethodDescriptor<Q, A> method, Q request) {
    return send(method, request, timeout.compareTo(QUERY_TIMEOUT) < 0 ? timeout : QUERY_TIMEOUT);
  }

  private <Q, A> CompletableFuture<A> send(MethodDescriptor<Q, A> method, Q request, Duration within) {
    CompletableFuture<A> response = new CompletableFuture<>();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(within);
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, shouldConnect() ? options.withWaitForReady() : options), request, new StreamObserver<A>() {
          @Override
          public void onNext(A value) {
            response.complete(value);
          }

          @Override
          public void onError(Throwable failure) {
            response.completeExceptionally(DriverFailure.of(method.getBareMethodName(), failure, within));
          }

          @Override
          public void onCompleted() {
            response.completeExceptionally(Status.INTERNAL.withDescription("the driver sent no response").asRuntimeException());
          }
        });
    return response;
  }

  /**
   * Whether a connection is missing but possible. A call that does not wait for it fails if an earlier connection attempt did,
   * however long ago.
   */
  private boolean shouldConnect() {
    if (channel.getState(false) == ConnectivityState.READY) {
      return false;
    }
    try (SocketChannel attempt = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      attempt.configureBlocking(false);
      return attempt.connect(address);
    } catch (IOException absent) {
      return false;
    }
  }

  /** Closes the connection; running calls fail. */
  @Override
  public void close() {
    channel.shutdownNow();
    thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
