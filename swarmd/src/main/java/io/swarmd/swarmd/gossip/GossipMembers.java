package io.swarmd.swarmd.gossip;

import io.swarmd.gossip.Gossip;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.GossipSettings;
import io.swarmd.gossip.net.GossipMember;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.IpAddress;
import java.io.IOException;
import java.net.InetAddress;

/** Starts this node's gossip member. */
public final class GossipMembers {

  public static final IpAddress ANY_ADDRESS = IpAddress.ofIpv4(0);

  private static final int PORT_BESIDE_ENGINE = GossipSettings.DOCKER_PORT + 1;

  private GossipMembers() {}

  /** For a manager; it listens on the same address as for everything else. */
  public static EngineGossip.Starter ofManager(Environment environment, HostAndPort listen, HostAndPort advertised) {
    return (besideEngine, listener) ->
        start(environment, address(listen.host()), address(advertised.host()), besideEngine, listener);
  }

  /** @param besideEngine whether a Docker Engine of the swarm on this machine needs the default port */
  public static Gossip start(Environment environment, IpAddress listen, IpAddress advertised, boolean besideEngine,
      GossipListener listener) throws IOException {
    int port = besideEngine ? PORT_BESIDE_ENGINE : GossipSettings.DOCKER_PORT;
    return GossipMember.start(new GossipSettings(listen, advertised, port), environment, listener);
  }

  private static IpAddress address(String host) throws IOException {
    String found = InetAddress.getByName(host).getHostAddress();
    return IpAddress.parse(found)
        .orElseThrow(() -> new IOException(host + " resolves to " + found + ", which is not a valid address"));
  }
}
