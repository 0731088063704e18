package io.swarmd.network;

import io.swarmd.agent.network.BridgePolicy;
import io.swarmd.model.address.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The link by which this node reaches a task from the host namespace.
 *
 * @param gateway the bridge of the task; empty when it has none
 * @param addresses the task's addresses on that bridge, at most one per address family. A container's IPv6 address may
 *     instead be on the bridge for processes, which every node with published ports maintains
 */
public record OutsideLink(String gateway, List<IpAddress> addresses, BridgePolicy policy) {

  /** For a task without an outside connection. It cannot publish ports. */
  public static final OutsideLink NONE = new OutsideLink("", List.of());

  public OutsideLink {
    addresses = List.copyOf(addresses);
  }

  public OutsideLink(String gateway, List<IpAddress> addresses) {
    this(gateway, addresses, BridgePolicy.CUSTOM);
  }

  /** Returns the node's IPv4 address on the bridge for processes, which is the first of a /16. */
  Optional<IpAddress> nodeAddress() {
    return addresses.stream().filter(IpAddress::isIpv4).findFirst().map(own -> IpAddress.ofIpv4((own.ipv4Bits() & ~0xffffL) + 1));
  }
}
