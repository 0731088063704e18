package io.swarmd.swarmctl.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.swarmd.swarmctl.connection.Http2Preface.Connection;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Connects to a manager's control socket. The file's permissions protect the socket, so TLS adds no security there. Managers of
 * swarmd accept HTTP/2 without TLS. Most commands then do not need gRPC's transport, which more than halves their run time. Other
 * managers are used with TLS; any server certificate is accepted, and none is sent (control sheet, section 1).
 */
public final class SocketConnection {

  private static final String SCHEME = "unix://";
  private static final long END_MILLIS = 100;
  private static final Queue<EventLoopGroup> THREADS = new ConcurrentLinkedQueue<>();

  private SocketConnection() {}

  /**
   * Returns a channel to the socket.
   *
   * @param path optionally with {@code unix://} in front
   * @throws StatusRuntimeException when nothing listens there
   */
  public static Channel connect(String path) {
    UnixDomainSocketAddress address =
        UnixDomainSocketAddress.of(path.startsWith(SCHEME) ? path.substring(SCHEME.length()) : path);
    return openWithoutTls(address).<ManagedChannel>map(greeted -> new BlockingChannel(address, greeted))
        .orElseGet(() -> byTls(address));
  }

  /** Uses gRPC's own transport. */
  static ManagedChannel inClear(UnixDomainSocketAddress address) {
    return builder(address).usePlaintext().build();
  }

  private static ManagedChannel byTls(UnixDomainSocketAddress address) {
    try {
      return builder(address)
          .sslContext(GrpcSslContexts.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE).build()).build();
    } catch (SSLException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static NettyChannelBuilder builder(UnixDomainSocketAddress address) {
    EventLoopGroup thread =
        new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("control-socket", true), NioIoHandler.newFactory());
    THREADS.add(thread);
    return NettyChannelBuilder.forAddress(address)
        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
        .eventLoopGroup(thread)
        .overrideAuthority("localhost")
        .proxyDetector(server -> null)
        .maxInboundMessageSize(Integer.MAX_VALUE); // lists of a large cluster exceed gRPC's default of 4 MiB
  }

  /** Closes all connections. Otherwise the JVM would wait 0.3 s at exit for their threads, which block in system calls. */
  static void endAll() {
    THREADS.forEach(thread -> thread.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS));
    THREADS.forEach(thread -> thread.terminationFuture().awaitUninterruptibly(END_MILLIS));
  }

  /**
   * Connects and starts HTTP/2. Opening the socket directly gives a clear error message if it fails. Empty when the manager
   * requires TLS.
   */
  private static Optional<Connection> openWithoutTls(UnixDomainSocketAddress address) {
    try {
      return Http2Preface.exchange(address);
    } catch (IOException unreachable) {
      String message = unreachable.getMessage() == null ? unreachable.toString() : unreachable.getMessage();
      String reason = message.toLowerCase(Locale.ROOT);
      throw Status.UNAVAILABLE.withDescription(reason.contains("permission denied")
          ? "no access to the manager at " + address + " (" + reason + "): run this as the user swarmd runs as"
          : "cannot connect to a manager at " + address + " (" + reason + "): run this on a manager, or set --socket to its "
              + "--listen-control-api path; workers have no control socket. From another machine, use --context or --host. "
              + "If this is a manager, it is not running now: see 'docker info', or 'journalctl -u swarmd'")
          .asRuntimeException();
    }
  }

  /**
   * A channel without TLS. Most calls are unary, and preparing gRPC's transport would take longer than the rest of the command.
   * So each unary call uses a simple connection of its own; other calls use gRPC's transport.
   */
  private static final class BlockingChannel extends ManagedChannel {

    private final UnixDomainSocketAddress address;
    private Optional<Connection> greeted;
    private Optional<ManagedChannel> grpcChannel = Optional.empty();
    private boolean ended;

    /** @param greeted a connection for the first call */
    BlockingChannel(UnixDomainSocketAddress address, Connection greeted) {
      this.address = address;
      this.greeted = Optional.of(greeted);
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      return method.getType() == MethodType.UNARY
          ? new BlockingCall<>(method, Optional.ofNullable(options.getDeadline()), this::open,
              () -> grpcChannel().newCall(method, options))
          : grpcChannel().newCall(method, options);
    }

    private synchronized Connection open() throws IOException {
      Optional<Connection> first = greeted;
      greeted = Optional.empty();
      return first.isPresent() ? first.get() : Http2Preface.send(address);
    }

    private synchronized ManagedChannel grpcChannel() {
      grpcChannel = grpcChannel.or(() -> Optional.of(inClear(address)));
      return grpcChannel.get();
    }

    @Override
    public String authority() {
      return "localhost";
    }

    @Override
    public synchronized ManagedChannel shutdown() {
      ended = true;
      grpcChannel.ifPresent(ManagedChannel::shutdown);
      greeted.map(Connection::socket).ifPresent(BlockingChannel::close);
      greeted = Optional.empty();
      return this;
    }

    private static void close(SocketChannel unused) {
      try {
        unused.close();
      } catch (IOException gone) {
        // expected
      }
    }

    @Override
    public synchronized boolean isShutdown() {
      return ended;
    }

    @Override
    public synchronized boolean isTerminated() {
      return ended && grpcChannel.map(ManagedChannel::isTerminated).orElse(true);
    }

    @Override
    public synchronized ManagedChannel shutdownNow() {
      shutdown();
      grpcChannel.ifPresent(ManagedChannel::shutdownNow);
      return this;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
      Optional<ManagedChannel> ending;
      synchronized (this) {
        ending = grpcChannel;
      }
      return ending.isEmpty() ? isShutdown() : ending.get().awaitTermination(timeout, unit);
    }
  }
}
