package io.swarmd.network;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.OverlaySettings;
import io.swarmd.network.overlay.Peers.TunnelUse;
import io.swarmd.network.overlay.Uplinks;
import io.swarmd.network.overlay.Uplinks.Uplink;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.tunnel.NodeTunnel;
import java.util.Optional;

/**
 * Decides how the traffic of networks leaves this node: directly, or through encrypted tunnels.
 *
 * @param own the node's own namespace
 */
record TrafficPaths(String nodeId, NetworkNamespace own, UnderlayWatch underlay, NodeTunnel tunnel) {

  /** @throws IllegalStateException with a message for users when the network is encrypted and this node has no tunnel yet */
  Uplinks uplinks(OverlaySettings network) {
    if (!network.tunnelled()) {
      return new Uplinks(new Uplink(own, underlay.current()), tunnel.uplink());
    }
    return new Uplinks(tunnel.uplink().orElseThrow(() -> new IllegalStateException("network " + network.name()
        + " is encrypted, and this node cannot encrypt traffic: " + (tunnel.missing().isEmpty()
            ? "the managers have not given it an address for that yet" : tunnel.missing()))), Optional.empty());
  }

  /** Returns which nodes a network reaches through tunnels. */
  TunnelUse tunnelUse(OverlaySettings network, ClusterNetworks state) {
    if (network.tunnelled()) {
      return new TunnelUse.Everywhere();
    }
    if (tunnel.uplink().isEmpty()) {
      return new TunnelUse.Nowhere(tunnel.publicPeers());
    }
    Optional<String> site =
        Optional.ofNullable(state.nodes().get(nodeId)).filter(NetworkNode::hasTunnel).map(node -> node.getTunnel().getSite());
    return new TunnelUse.BetweenSites(site, tunnel.publicPeers());
  }
}
