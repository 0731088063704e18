package io.swarmd.network.tunnel;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of a peer, as the interface reports it.
 *
 * @param settings the current settings; the endpoint is the last one that the peer sent from, if it sent anything
 * @param lastHandshake when the two last agreed on keys; empty if they never did
 */
public record PeerStatus(TunnelPeer settings, Optional<Instant> lastHandshake, long receivedBytes, long sentBytes) {

  public Optional<InetSocketAddress> endpoint() {
    return settings.endpoint();
  }
}
