package io.swarmd.network.overlay;

import io.swarmd.network.kernel.NetworkNamespace;
import java.util.Optional;

/**
 * How the traffic of a network leaves this node.
 *
 * @param usual the way to other nodes
 * @param tunnel the way to nodes of other sites; empty if it is the usual one, or if there is none
 */
public record Uplinks(Uplink usual, Optional<Uplink> tunnel) {

  /** @param namespace the namespace that VXLAN packets pass through */
  public record Uplink(NetworkNamespace namespace, Underlay underlay) {}
}
