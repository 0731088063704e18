package io.swarmd.identity.transport;

import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.tls.NodeIdentity;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The node's single TCP port: mutual TLS for all services added to the builder. */
public final class RemoteApi {

  /** The largest accepted message, in bytes; a larger one ends its call with {@code RESOURCE_EXHAUSTED}. */
  public static final int MAX_MESSAGE_BYTES = 4 * 1024 * 1024;
  /** The most open connections; further ones are closed at once. */
  public static final int MAX_CONNECTIONS = 20_000;
  /**
   * The most connections per address without a verified node: joining nodes, of which many may share one address, and attackers.
   */
  public static final int MAX_UNPROVEN_CONNECTIONS = 5_000;
  /** The most connections per node: managers have a few to each other, and broken ones take a while to be detected. */
  public static final int MAX_CONNECTIONS_OF_NODE = 100;
  /**
   * The most concurrent calls per connection; more wait at the client. A forwarding manager uses one connection for all its
   * calls.
   */
  public static final int MAX_CALLS_PER_CONNECTION = 10_000;

  private static final int HANDSHAKE_SECONDS = 10;
  private static final int PING_AFTER_IDLE_SECONDS = 60;
  private static final int PING_ANSWER_SECONDS = 20;
  private static final int FASTEST_CLIENT_PING_SECONDS = 5;
  private static final int ACCEPT_QUEUE = 4096;

  private RemoteApi() {}

  /** A server on the address that authorises every call. */
  public static NettyServerBuilder builder(
      InetSocketAddress address, NodeIdentity identity, Authorization authorization) {
    return builder(address, identity, authorization,
        new ConnectionQuotas.Bounds(MAX_CONNECTIONS, MAX_UNPROVEN_CONNECTIONS, MAX_CONNECTIONS_OF_NODE));
  }

  static NettyServerBuilder builder(InetSocketAddress address, NodeIdentity identity, Authorization authorization,
      ConnectionQuotas.Bounds bounds) {
    ConnectionQuotas book = new ConnectionQuotas(bounds);
    NettyServerBuilder server = NettyServerBuilder.forAddress(address)
        .channelFactory(() -> new BoundedServerChannel(book))
        .addTransportFilter(book)
        .bossEventLoopGroup(NettyThreads.accept())
        .workerEventLoopGroup(NettyThreads.transport())
        .withOption(ChannelOption.SO_BACKLOG, ACCEPT_QUEUE)
        .withOption(ChannelOption.SO_REUSEADDR, true)
        .sslContext(identity.serverContext())
        .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
        .maxInboundMessageSize(MAX_MESSAGE_BYTES)
        .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
        .keepAliveTime(PING_AFTER_IDLE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(PING_ANSWER_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveTime(FASTEST_CLIENT_PING_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true);
    CallThreads.choose(server);
    authorization.addTo(server);
    return server.intercept(new ShortStatusText());
  }

  /** A listening socket that closes connections over the limits as soon as they are accepted. */
  static final class BoundedServerChannel extends NioServerSocketChannel {

    private final ConnectionQuotas book;

    BoundedServerChannel(ConnectionQuotas book) {
      this.book = book;
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
      int before = accepted.size();
      int count = super.doReadMessages(accepted);
      for (int position = accepted.size() - 1; position >= before; position--) {
        Channel connection = (Channel) accepted.get(position);
        if (!book.enter(connection)) {
          accepted.remove(position);
          connection.unsafe().closeForcibly();
        }
      }
      return count;
    }
  }
}
