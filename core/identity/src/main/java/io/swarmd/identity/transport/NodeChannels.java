package io.swarmd.identity.transport;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.tls.TlsContexts;
import java.util.concurrent.TimeUnit;

/**
 * Channels to managers. They use no HTTP proxy, do not retry calls and by default send no keepalive pings, for which SwarmKit's
 * servers would close the connection.
 */
public final class NodeChannels {

  /** The server name in every manager's certificate. */
  public static final String MANAGER_NAME = "swarm-manager";
  /** The server name of managers in their role as certificate authority. */
  public static final String AUTHORITY_NAME = "swarm-ca";

  private static final int PING_SECONDS = 30;

  private NodeChannels() {}

  /**
   * For a long-lived channel to a manager that runs swarmd. Pings detect that its machine has failed. They are also sent without
   * calls: gRPC has no other timeout for a server that is silent after the TLS handshake, and would never connect again.
   */
  public static NettyChannelBuilder withPings(NettyChannelBuilder channel) {
    return channel.keepAliveTime(PING_SECONDS, TimeUnit.SECONDS).keepAliveWithoutCalls(true);
  }

  /** With this node's certificate; responses may have any size. */
  public static NettyChannelBuilder toManager(NodeIdentity identity, String address) {
    return builder(address, identity.clientContext(), MANAGER_NAME).maxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** As {@link #toManager}, but only to that manager: its certificate must contain the node id. */
  public static NettyChannelBuilder toNode(NodeIdentity identity, String nodeId, String address) {
    return builder(address, identity.clientContext(), nodeId).maxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** With this node's certificate, for calls to the certificate authority. */
  public static NettyChannelBuilder toAuthority(NodeIdentity identity, String address) {
    return builder(address, identity.clientContext(), MANAGER_NAME);
  }

  /** Without a certificate, to a manager verified by the roots. */
  public static NettyChannelBuilder anonymous(RootCertificates roots, String address) {
    return builder(address, TlsContexts.anonymous(roots), AUTHORITY_NAME);
  }

  /** Without a certificate, to any server; only for data that is verified in another way. */
  public static NettyChannelBuilder unverified(String address) {
    return builder(address, TlsContexts.anonymousUnverified(), AUTHORITY_NAME);
  }

  private static NettyChannelBuilder builder(String address, SslContext context, String serverName) {
    HostAndPort target = HostAndPort.parse(address);
    return NettyChannelBuilder.forAddress(target.host(), target.port())
        .channelType(NioSocketChannel.class)
        .eventLoopGroup(NettyThreads.transport())
        .sslContext(context)
        .intercept(new NamedFailures("the manager at " + address))
        .overrideAuthority(serverName)
        .proxyDetector(server -> null)
        .disableRetry();
  }
}
