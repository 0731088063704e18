package io.swarmd.network.overlay;

import io.swarmd.network.kernel.NetworkNamespace;
import java.util.Optional;

/**
 * The uplinks through which a network's traffic leaves this node.
 *
 * @param primary the uplink to other nodes
 * @param tunnel the uplink to nodes of other sites; empty if it is the primary one, or if there is none
 */
public record Uplinks(Uplink primary, Optional<Uplink> tunnel) {

  /** @param namespace the namespace that VXLAN packets pass through */
  public record Uplink(NetworkNamespace namespace, Underlay underlay) {}
}
