package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * This node's address and MTU in the network between the machines.
 *
 * @param address the address to which other nodes send traffic for this node's tasks
 * @param mtu the MTU of the interface to the other machines
 * @param tunnelBytes what an encrypted tunnel adds to each packet; zero without one
 */
public record Underlay(IpAddress address, int mtu, int tunnelBytes) {

  private static final int VXLAN_OVER_IPV4_BYTES = 50;
  private static final int VXLAN_OVER_IPV6_BYTES = 70;

  public Underlay(IpAddress address, int mtu) {
    this(address, mtu, 0);
  }

  /** Looks up an address in the state of the node's own namespace. Returns empty when no interface has it. */
  public static Optional<Underlay> of(IpAddress address, Collection<KernelObject> own) {
    return addresses(own).filter(held -> held.address().equals(address)).findFirst()
        .flatMap(held -> own.stream()
            .filter(object -> object instanceof Link link && link.name().equals(held.link()))
            .map(object -> new Underlay(address, ((Link) object).mtu())).findFirst());
  }

  private static Stream<LinkAddress> addresses(Collection<KernelObject> own) {
    return own.stream().filter(LinkAddress.class::isInstance).map(LinkAddress.class::cast);
  }

  /**
   * Returns the largest packet of a task that fits into one packet between the machines.
   *
   * @param underlayMtu the MTU between the machines
   */
  int innerMtu(int underlayMtu) {
    return underlayMtu - tunnelBytes - (address.isIpv4() ? VXLAN_OVER_IPV4_BYTES : VXLAN_OVER_IPV6_BYTES);
  }
}
