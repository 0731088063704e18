package io.swarmd.network.liveness;

import io.swarmd.model.address.IpAddress;

/** A question about another node that probes answer. */
sealed interface Check {

  String nodeId();

  /** Whether packets of plain or encrypted networks pass both ways: small ones, or those of the network's MTU. */
  record PeerPath(String nodeId, boolean encrypted, boolean large) implements Check {

    PeerPath withLargePackets() {
      return new PeerPath(nodeId, encrypted, true);
    }
  }

  /** Whether a task or port is live there. */
  record Beacon(String nodeId, IpAddress address) implements Check {}
}
