package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The attachment of a task to a network, or of this node to the ingress network.
 *
 * @param addresses with the prefix length of their subnet, such as {@code 10.0.1.7/24}; at least one is IPv4
 */
public record Leg(List<String> addresses) {

  /** @throws IllegalArgumentException when there is no IPv4 address, from which the MAC address is derived */
  public Leg {
    addresses = List.copyOf(addresses);
    if (mac(parsed(addresses)).isEmpty()) {
      throw new IllegalArgumentException("no IPv4 address among " + addresses);
    }
  }

  /** Returns the task's interface. All members of the network know the task by its MAC address. */
  public Link link(String name, int mtu) {
    return new Link(name, mtu, mac(parsed(addresses)), Optional.empty());
  }

  /** Returns the task's interface and its addresses. */
  public List<KernelObject> at(String link, int mtu) {
    List<KernelObject> wanted = new ArrayList<>();
    wanted.add(link(link, mtu));
    addresses.forEach(written -> Subnet.parse(written).ifPresent(subnet -> wanted.add(
        new LinkAddress(link, Subnet.parseAddress(written).orElseThrow(), subnet.prefixLength()))));
    return wanted;
  }

  static List<IpAddress> parsed(Collection<String> written) {
    return written.stream().map(Subnet::parseAddress).flatMap(Optional::stream).toList();
  }

  static Optional<MacAddress> mac(Collection<IpAddress> addresses) {
    return addresses.stream().filter(IpAddress::isIpv4).findFirst().map(MacAddress::of);
  }
}
