package io.swarmd.network.tunnel;

import io.swarmd.model.address.IpAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of a peer.
 *
 * @param endpoint where it is reached; empty if it opens the connection itself. An endpoint that the interface learned stays then
 * @param keepAlive whether to send a packet every 25 s, so that routers keep the return path open
 * @param addresses the only addresses that packets from it may have, and for which packets are sent to it
 */
public record TunnelPeer(PublicKey key, Optional<InetSocketAddress> endpoint, boolean keepAlive, Set<IpAddress> addresses) {

  /** @throws IllegalArgumentException when the endpoint is a name that was not looked up */
  public TunnelPeer {
    if (endpoint.filter(InetSocketAddress::isUnresolved).isPresent()) {
      throw new IllegalArgumentException("the endpoint " + endpoint.get() + " is not an IP address");
    }
    addresses = Set.copyOf(addresses);
  }
}
