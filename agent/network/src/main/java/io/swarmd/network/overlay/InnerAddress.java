package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import java.util.Collection;
import java.util.Optional;

/**
 * The address at which swarmd itself reaches a node: on the ingress bridge, inside that network's namespace. Tasks and host
 * programs cannot reach it. It is derived from the address of the node's interface in the ingress network.
 *
 * @param mac differs from that of the interface, which leads out of the namespace
 */
public record InnerAddress(IpAddress address, MacAddress mac) {

  /** Turns the 02:42 prefix of task MAC addresses into 06:42. */
  private static final long MAC_PREFIX_BIT = 0x0400L << 32;
  private static final long HOST_BITS = 0xffff;

  /** @param addresses of a node in the ingress network, with the prefix length of their subnet; empty if none is IPv4 */
  public static Optional<InnerAddress> of(Collection<String> addresses) {
    return Leg.parsed(addresses).stream().filter(IpAddress::isIpv4).findFirst().map(leg -> new InnerAddress(
        IpAddress.ofIpv4(EngineAddresses.NODES.base().ipv4Bits() | leg.ipv4Bits() & HOST_BITS),
        new MacAddress(MacAddress.of(leg).bits() ^ MAC_PREFIX_BIT)));
  }

  /** Returns the one that an earlier daemon left in a namespace. */
  static Optional<InnerAddress> find(Collection<KernelObject> present) {
    Optional<MacAddress> mac = present.stream().filter(Link.class::isInstance).map(Link.class::cast)
        .filter(link -> link.name().equals(OverlayState.BRIDGE)).findFirst().flatMap(Link::mac);
    return present.stream().filter(LinkAddress.class::isInstance).map(held -> ((LinkAddress) held).address())
        .filter(EngineAddresses.NODES::contains).findFirst()
        .flatMap(address -> mac.filter(own -> (own.bits() & HOST_BITS) == (address.ipv4Bits() & HOST_BITS))
            .map(own -> new InnerAddress(address, own)));
  }

  LinkAddress onBridge() {
    return new LinkAddress(OverlayState.BRIDGE, address, EngineAddresses.NODES.prefixLength());
  }
}
