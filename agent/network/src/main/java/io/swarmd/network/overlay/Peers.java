package io.swarmd.network.overlay;

import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.tunnel.PublicPeers;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Computes where a network's members on other nodes are, as entries of its VXLAN interfaces.
 *
 * @param nodeId this node
 * @param address this node's underlay address; nodes with an address of the other family are unreachable
 * @param ingress whether this is the ingress network, in which the nodes themselves are members
 * @param extraSegments the segments in which Docker Engines are reached in the other subnets
 * @param tunnel which nodes are reached through encrypted tunnels
 */
public record Peers(String nodeId, Optional<IpAddress> address, boolean ingress, List<Segment> extraSegments, TunnelUse tunnel) {

  /** Which nodes a network reaches through encrypted tunnels. */
  public sealed interface TunnelUse {

    /** All of them: the network is encrypted. */
    record Everywhere() implements TunnelUse {}

    /**
     * Those of other sites, which may have no other way, and those on the internet.
     *
     * @param ownSite empty if the managers have not sent it, as they do when there are several
     */
    record BetweenSites(Optional<String> ownSite, PublicPeers publicPeers) implements TunnelUse {

      public BetweenSites(String ownSite) {
        this(Optional.of(ownSite), PublicPeers.NONE);
      }

      boolean includes(NetworkNode node) {
        return publicPeers.requiresTunnel(node.getNodeId())
            || (node.hasTunnel() && ownSite.filter(own -> !own.equals(node.getTunnel().getSite())).isPresent());
      }
    }

    /** None, because this node has no tunnel. Peers that require one are unreachable. */
    record Nowhere(PublicPeers publicPeers) implements TunnelUse {

      public Nowhere() {
        this(PublicPeers.NONE);
      }
    }
  }

  /** @param tunnelled whether it is the address within the tunnels */
  record Target(IpAddress address, boolean tunnelled) {}

  /** Returns whether peers on the internet may send through the tunnel, even before this node does. */
  boolean expectsTunnelledTraffic() {
    return tunnel instanceof TunnelUse.BetweenSites sites && !sites.publicPeers().modes().isEmpty();
  }

  /** Returns the entries for a task on another node. */
  Set<KernelObject> to(NetworkEndpoint task, NetworkNode node) {
    return entries(task.getAddressesList(), node);
  }

  /** Returns the entries for another node's own interface in the ingress network, and for swarmd on that node. */
  Set<KernelObject> to(NetworkNode node) {
    Set<KernelObject> entries = ingress ? entries(node.getIngressAddressesList(), node) : Set.of();
    if (!entries.isEmpty() && !node.getEngine()) {
      Target target = target(node).orElseThrow();
      String link = link(node, target.address(), target);
      InnerAddress.of(node.getIngressAddressesList()).ifPresent(inner -> {
        entries.add(new Neighbour(link, inner.address(), inner.mac()));
        entries.add(new Forwarding(link, inner.mac(), target.address()));
      });
    }
    return entries;
  }

  /** Returns where a node receives the network's traffic; empty if this node cannot send it there. */
  Optional<Target> target(NetworkNode node) {
    if (tunnel instanceof TunnelUse.Nowhere none && none.publicPeers().requiresTunnel(node.getNodeId())) {
      return Optional.empty();
    }
    boolean tunnelled = switch (tunnel) {
      case TunnelUse.Everywhere all -> true;
      case TunnelUse.BetweenSites sites -> sites.includes(node);
      case TunnelUse.Nowhere none -> false;
    };
    return IpAddress.parse(tunnelled ? node.getTunnel().getAddress() : node.getDataAddress())
        .filter(reached -> !reached.isLoopback()) // That node has no address yet, and the packets would come back here.
        .filter(reached -> tunnelled || address.filter(own -> own.isIpv4() == reached.isIpv4()).isPresent())
        .map(reached -> new Target(reached, tunnelled));
  }

  private Set<KernelObject> entries(Collection<String> written, NetworkNode node) {
    if (node == null || node.getNodeId().equals(nodeId)) {
      return Set.of();
    }
    List<IpAddress> addresses = Leg.parsed(written);
    Optional<MacAddress> mac = Leg.mac(addresses);
    Optional<Target> target = target(node);
    if (mac.isEmpty() || target.isEmpty()) {
      return Set.of();
    }
    String link = link(node, addresses.getFirst(), target.get());
    Set<KernelObject> entries = new HashSet<>();
    addresses.stream().map(peer -> ingress && node.getEngine() ? EngineAddresses.of(peer) : peer)
        .forEach(peer -> entries.add(new Neighbour(link, peer, mac.get())));
    entries.add(new Forwarding(link, mac.get(), target.get().address()));
    return entries;
  }

  /** Returns the interface that leads to a member on another node; empty if there is none. */
  Optional<String> link(NetworkNode node, IpAddress member) {
    return target(node).map(target -> link(node, member, target));
  }

  private String link(NetworkNode node, IpAddress member, Target target) {
    if (node.getEngine()) {
      return Segment.towards(member, extraSegments);
    }
    return target.tunnelled() && tunnel instanceof TunnelUse.BetweenSites ? OverlayState.SITES : OverlayState.VXLAN;
  }
}
