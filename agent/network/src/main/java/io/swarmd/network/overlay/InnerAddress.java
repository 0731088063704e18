package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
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
  static Optional<InnerAddress> of(Collection<String> addresses) {
    return Leg.parsed(addresses).stream().filter(IpAddress::isIpv4).findFirst().map(leg -> new InnerAddress(
        IpAddress.ofIpv4(EngineAddresses.NODES.base().ipv4Bits() | leg.ipv4Bits() & HOST_BITS),
        new MacAddress(MacAddress.of(leg).bits() ^ MAC_PREFIX_BIT)));
  }

  LinkAddress onBridge() {
    return new LinkAddress(OverlayState.BRIDGE, address, EngineAddresses.NODES.prefixLength());
  }
}
