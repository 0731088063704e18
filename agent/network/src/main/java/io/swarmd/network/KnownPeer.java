package io.swarmd.network;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Another node, as this node's daemon has written it to the kernel. Nodes know each other once they share a network or a
 * published port.
 *
 * @param machine the destination of task traffic
 * @param inner an address that answers pings through the ingress network
 * @param mtu of the ingress network
 */
public record KnownPeer(IpAddress machine, IpAddress inner, int mtu) {

  /** Read-only, so it is safe while a daemon runs. */
  public static List<KnownPeer> all(Kernel kernel, String nodeId) {
    Map<MacAddress, IpAddress> machines = new HashMap<>();
    for (String name : kernel.names(new KernelNames(nodeId).overlayPrefix())) {
      try (NetworkNamespace overlay = kernel.open(Path.of("/run/netns", name))) {
        overlay.read().stream().filter(Forwarding.class::isInstance).map(Forwarding.class::cast)
            .forEach(entry -> machines.put(entry.mac(), entry.node()));
      }
    }
    Set<KernelObject> own = kernel.own().read();
    int mtu = own.stream().filter(Link.class::isInstance).map(Link.class::cast)
        .filter(link -> link.name().equals(KernelNames.INGRESS)).mapToInt(Link::mtu).findFirst().orElse(0);
    return own.stream().filter(Neighbour.class::isInstance).map(Neighbour.class::cast)
        .filter(peer -> peer.link().equals(KernelNames.INGRESS) && peer.address().isIpv4() && machines.containsKey(peer.mac()))
        .map(peer -> new KnownPeer(machines.get(peer.mac()), peer.address(), mtu))
        .sorted(Comparator.comparing(KnownPeer::machine)).toList();
  }
}
