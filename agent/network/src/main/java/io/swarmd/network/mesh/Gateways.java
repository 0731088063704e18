package io.swarmd.network.mesh;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The bridges through which this node reaches its tasks: swarmd's own for processes, and those of the Docker Engine for
 * containers.
 *
 * @param subnets the subnets of all these bridges
 * @param ports the tasks' interfaces on the bridges
 */
record Gateways(Set<String> links, List<Bridged> subnets, Set<String> ports) {

  /** A subnet of one of the bridges. */
  record Bridged(String link, Subnet subnet) {}

  /**
   * @param used the bridges that tasks use
   * @param present the node's network state
   */
  static Gateways of(Collection<String> used, Collection<KernelObject> present) {
    Set<String> links = new HashSet<>(used);
    links.add(GatewayBridge.LINK);
    links.remove("");
    Stream<Bridged> found = present.stream().filter(LinkAddress.class::isInstance).map(LinkAddress.class::cast)
        .filter(address -> links.contains(address.link()) && !isLinkLocal(address))
        .flatMap(address -> Subnet.parse(address.address() + "/" + address.prefixLength()).stream()
            .map(subnet -> new Bridged(address.link(), subnet)));
    // The bridge gets this subnet with the first container that needs it, which may call out at once.
    List<Bridged> subnets = Stream.concat(found, Stream.of(new Bridged(GatewayBridge.LINK, GatewaySubnet.IPV6))).distinct()
        .sorted(Comparator.comparing(Bridged::toString)).toList();
    Set<String> ports = present.stream().filter(Link.class::isInstance).map(Link.class::cast)
        .filter(link -> link.bridge().filter(links::contains).isPresent()).map(Link::name).collect(Collectors.toSet());
    return new Gateways(links, subnets, ports);
  }

  private static boolean isLinkLocal(LinkAddress address) {
    return address.address().toString().startsWith("fe80:");
  }

  /** Returns the subnets of all bridges for one address family. */
  List<Subnet> subnets(Family family) {
    return subnets.stream().map(Bridged::subnet).filter(subnet -> family.has(subnet.base())).toList();
  }

  boolean exists(String link) {
    return subnets.stream().anyMatch(bridged -> bridged.link().equals(link));
  }

  /** Returns whether the address belongs, or belonged, to a process. */
  boolean isProcess(IpAddress address) {
    return subnets.stream().filter(bridged -> bridged.link().equals(GatewayBridge.LINK)).map(Bridged::subnet)
        .anyMatch(subnet -> subnet.contains(address) && !GatewaySubnet.address(subnet, 1).equals(address));
  }

  /** Returns the subnets of processes. Containers use a part of the IPv6 one. */
  List<Subnet> ofProcesses(Family family) {
    return subnets.stream().filter(bridged -> bridged.link().equals(GatewayBridge.LINK)).map(Bridged::subnet)
        .filter(subnet -> family.has(subnet.base())).toList();
  }
}
