package io.swarmd.identity.transport;

import com.sun.security.auth.module.UnixSystem;
import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.file.FileFailure;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.tls.TlsContexts;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unix socket for controlling a node from its own machine. It uses TLS as SwarmKit's does, but requests no certificate:
 * everybody who may open the file may call (control sheet, 1.1 to 1.3).
 */
public final class ControlSocket implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ControlSocket.class);
  private static final int STOP_SECONDS = 8;

  private final Path path;
  private final Server server;

  private ControlSocket(Path path, Server server) {
    this.path = path;
    this.server = server;
  }

  /**
   * Listens on the path. Replaces a file left behind by a process that has ended; creates the directory, for the owner only, when
   * it is missing.
   *
   * @throws IdentityException when another process answers on the path, when it is not a socket, or cannot be created, or when
   *     users other than this one and root could replace it by their own
   */
  public static ControlSocket open(
      Path path, NodeIdentity identity, Authorization authorization, List<? extends BindableService> services) {
    NettyServerBuilder builder = builder(path, identity);
    authorization.addTo(builder);
    builder.intercept(new ShortStatusText());
    services.forEach(service -> builder.addService(ReadableRequests.of(service.bindService())));
    return start(path, builder);
  }

  /**
   * Like {@link #open}, for a manager that is stopped: every call fails as unavailable, with the reason.
   *
   * @throws IdentityException as {@link #open}
   */
  public static ControlSocket refusing(Path path, NodeIdentity identity, Supplier<String> reason) {
    return start(path, builder(path, identity).fallbackHandlerRegistry(new RefusedMethods(reason)));
  }

  /** The same for a node that has failed to start. It has no certificate in use, so only clients without TLS get the reason. */
  public static ControlSocket refusing(Path path, Supplier<String> reason) {
    return start(path, builder(path, InsecureServerCredentials.create()).fallbackHandlerRegistry(new RefusedMethods(reason)));
  }

  private static NettyServerBuilder builder(Path path, NodeIdentity identity) {
    return builder(path, TlsOrClear.credentials(identity.serverContext()));
  }

  private static NettyServerBuilder builder(Path path, ServerCredentials credentials) {
    prepare(path);
    NettyServerBuilder builder = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(path), credentials)
        .channelType(NioServerDomainSocketChannel.class)
        .bossEventLoopGroup(NettyThreads.accept())
        .workerEventLoopGroup(NettyThreads.transport())
        .maxInboundMessageSize(RemoteApi.MAX_MESSAGE_BYTES);
    CallThreads.choose(builder);
    return builder;
  }

  private static ControlSocket start(Path path, NettyServerBuilder builder) {
    try {
      Server server = builder.build().start();
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
      return new ControlSocket(path, server);
    } catch (IOException failed) {
      throw new IdentityException("cannot listen on control socket " + path + ": " + reason(failed), failed);
    }
  }

  private static String reason(IOException failed) {
    Throwable cause = failed.getCause() != null ? failed.getCause() : failed;
    return cause.getMessage();
  }

  /**
   * Prepares the path: creates its directory and removes the file of a process that has ended. {@link #open} does this, too; a
   * node that is about to create a cluster calls it first, before it has changed anything.
   *
   * @throws IdentityException as {@link #open}
   */
  public static void prepare(Path path) {
    try {
      Optional<String> objection = SocketDirectory.prepare(path.toAbsolutePath().getParent()).objection();
      if (objection.isPresent()) {
        throw new IdentityException("cannot listen on control socket " + path + ": " + objection.get());
      }
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
        removeStale(path);
      }
      tryToListen(path);
    } catch (IOException failed) {
      throw new IdentityException("cannot listen on control socket " + path + ": " + FileFailure.of(failed), failed);
    }
  }

  /** Only a try shows whether the path is too long for a socket, or whether one can be created there. */
  private static void tryToListen(Path path) throws IOException {
    try (ServerSocketChannel probe = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.bind(UnixDomainSocketAddress.of(path));
      Files.deleteIfExists(path);
    }
  }

  private static void removeStale(Path path) throws IOException {
    if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .isOther()) {
      throw new IdentityException("cannot listen on control socket " + path + ": the file exists and is not a socket");
    }
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.connect(UnixDomainSocketAddress.of(path));
      throw new IdentityException("control socket " + path + " is in use by another process");
    } catch (IOException nobodyAnswers) {
      Files.deleteIfExists(path);
    }
  }

  /** A channel to a control socket of this process. It needs no TLS, which proves nothing there and costs each call time. */
  public static NettyChannelBuilder ownChannel(Path path) {
    return channel(path).usePlaintext();
  }

  /** A channel to a control socket on this machine: trusts any server and has no certificate. */
  public static NettyChannelBuilder channel(Path path) {
    return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(path))
        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
        .eventLoopGroup(NettyThreads.transport())
        .sslContext(TlsContexts.anonymousUnverified())
        .overrideAuthority("localhost")
        .intercept(new NamedFailures("this node's manager"))
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .disableRetry();
  }

  public Path path() {
    return path;
  }

  /** The services of this socket. */
  public List<ServerServiceDefinition> services() {
    return server.getServices();
  }

  /** Ends running calls, by force after some seconds, and removes the file. */
  @Override
  public void close() {
    server.shutdown();
    try {
      if (!server.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
        server.shutdownNow();
      }
      Files.deleteIfExists(path);
    } catch (InterruptedException interrupted) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    } catch (IOException left) {
      // On a disk that has become read-only, the rest of the manager must still stop. The next start replaces the file.
      log.warn("cannot remove control socket {}: {}", path, FileFailure.of(left));
    }
  }

  /**
   * Lets each client choose between TLS and unencrypted HTTP/2, by its first byte. Only for sockets where TLS proves nothing
   * because everybody who may open the file may call: a program that makes a single call would spend most of its time on the
   * handshake.
   */
  private static final class TlsOrClear implements InternalProtocolNegotiator.ProtocolNegotiator {

    /** The preface of HTTP/2, "PRI * HTTP/2.0", starts with it; a TLS record never does. */
    private static final byte CLEAR = 'P';

    private final InternalProtocolNegotiator.ProtocolNegotiator tls;
    private final InternalProtocolNegotiator.ProtocolNegotiator clear = InternalProtocolNegotiators.serverPlaintext();

    private TlsOrClear(SslContext context) {
      this.tls = InternalProtocolNegotiators.serverTls(context);
    }

    static ServerCredentials credentials(SslContext context) {
      return InternalNettyServerCredentials.create(new TlsOrClear(context));
    }

    @Override
    public AsciiString scheme() {
      return tls.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
      return new FirstByte(connection);
    }

    @Override
    public void close() {
      tls.close();
      clear.close();
    }

    /** Waits in the pipeline for the first byte, and then replaces itself by the chosen protocol, with the bytes received. */
    private final class FirstByte extends ByteToMessageDecoder {

      private final GrpcHttp2ConnectionHandler connection;
      private final List<Object> heard = new ArrayList<>();

      private FirstByte(GrpcHttp2ConnectionHandler connection) {
        this.connection = connection;
      }

      @Override
      protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        boolean inClear = in.getByte(in.readerIndex()) == CLEAR;
        ChannelHandler chosen = (inClear ? clear : tls).newHandler(connection);
        context.pipeline().addAfter(context.name(), null, chosen);
        heard.forEach(context::fireUserEventTriggered);
        context.pipeline().remove(this);
      }

      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        heard.add(event);
      }
    }
  }

  /**
   * The directory of a control socket. Anybody who can write to it could replace our socket by their own, and users would send it
   * their secrets.
   *
   * @param mode permission bits, including the sticky bit
   * @param owner the owner's user id
   */
  record SocketDirectory(Path path, int mode, long owner) {

    private static final int STICKY = 01000;
    private static final int WRITABLE_BY_ALL = 0002;
    private static final long ROOT = 0;

    /** Creates the directory, for its owner only, if it is missing. */
    static SocketDirectory prepare(Path path) throws IOException {
      if (!Files.exists(path)) {
        Files.createDirectories(path.getParent());
        Files.createDirectory(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      }
      Map<String, Object> attributes = Files.readAttributes(path, "unix:mode,uid");
      return new SocketDirectory(path, (int) attributes.get("mode"), (int) attributes.get("uid"));
    }

    /** The reason why no socket should be created here, and the remedy; empty when there is none. */
    Optional<String> objection() {
      return objection(new UnixSystem().getUid());
    }

    Optional<String> objection(long self) {
      if (owner != ROOT && owner != self) {
        return Optional.of("the directory " + path + " belongs to user " + owner
            + ", who could put another socket in its place: change its owner with 'chown " + self + " " + path
            + "', or name another path");
      }
      if ((mode & WRITABLE_BY_ALL) != 0 && (mode & STICKY) == 0) {
        return Optional.of("the directory " + path + " can be written by everybody, who could put another socket in its "
            + "place: change that with 'chmod o-w " + path + "', or name another path");
      }
      return Optional.empty();
    }
  }
}
