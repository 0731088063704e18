package io.swarmd.network;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.OverlayState;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Another node, as this node's daemon has written it to the kernel. Nodes know each other once they share a network or a
 * published port.
 *
 * @param machine its data path address; its address in the tunnel if the saved network state does not have it yet
 * @param tunnelled whether task traffic goes through the tunnel
 * @param inner an address that answers pings through the ingress network
 * @param mtu of the ingress network
 */
public record KnownPeer(IpAddress machine, boolean tunnelled, IpAddress inner, int mtu) {

  /** Read-only, so it is safe while a daemon runs. */
  public static List<KnownPeer> all(Kernel kernel, String nodeId, Path savedState) {
    Map<MacAddress, Forwarding> entries = new HashMap<>();
    for (String name : kernel.names(new KernelNames(nodeId).overlayPrefix())) {
      try (NetworkNamespace overlay = kernel.open(Path.of("/run/netns", name))) {
        overlay.read().stream().filter(Forwarding.class::isInstance).map(Forwarding.class::cast)
            .forEach(entry -> entries.put(entry.mac(), entry));
      }
    }
    Collection<NetworkNode> nodes =
        SavedNetworks.read(savedState).map(saved -> saved.state().nodes().values()).orElse(List.of());
    Set<KernelObject> own = kernel.own().read();
    int mtu = own.stream().filter(Link.class::isInstance).map(Link.class::cast)
        .filter(link -> link.name().equals(KernelNames.INGRESS)).mapToInt(Link::mtu).findFirst().orElse(0);
    return own.stream().filter(Neighbour.class::isInstance).map(Neighbour.class::cast)
        .filter(peer -> peer.link().equals(KernelNames.INGRESS) && peer.address().isIpv4() && entries.containsKey(peer.mac()))
        .map(peer -> of(entries.get(peer.mac()), nodes, peer.address(), mtu))
        .sorted(Comparator.comparing(KnownPeer::machine)).toList();
  }

  private static KnownPeer of(Forwarding entry, Collection<NetworkNode> nodes, IpAddress inner, int mtu) {
    Optional<IpAddress> behindTunnel = nodes.stream()
        .filter(node -> node.getTunnel().getAddress().equals(entry.node().toString()))
        .flatMap(node -> IpAddress.parse(node.getDataAddress()).stream()).findFirst();
    return new KnownPeer(behindTunnel.orElse(entry.node()), behindTunnel.isPresent() || entry.link().equals(OverlayState.SITES),
        inner, mtu);
  }
}
