package io.swarmd.network.overlay;

import io.swarmd.api.v1.MachineNetwork;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.MachineRoutes;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The addresses of this machine, except those of the loopback interface.
 *
 * @param own the state of the node's namespace
 */
public record MachineAddresses(Collection<KernelObject> own) {

  private static final int MAX_REPORTED = 100;

  /** A route to other machines. */
  private record RouteEntry(Subnet destination, String link) {}

  public boolean has(IpAddress address) {
    return assigned().anyMatch(held -> held.address().equals(address));
  }

  /** Returns the address of an interface, preferably IPv4. */
  public Optional<IpAddress> of(String link) {
    return assigned().filter(held -> held.link().equals(link)).map(LinkAddress::address)
        .min(Comparator.comparing((IpAddress address) -> !address.isIpv4()).thenComparing(IpAddress::toString));
  }

  /** Returns the source address that this machine uses for another machine, or for itself. */
  public Optional<IpAddress> towards(IpAddress other) {
    return has(other) ? Optional.of(other) : routes().filter(way -> way.destination().contains(other))
        .max(Comparator.comparing(way -> way.destination().prefixLength()))
        .flatMap(way -> assigned().filter(held -> held.link().equals(way.link()))
            .map(LinkAddress::address).filter(address -> address.isIpv4() == other.isIpv4()).findFirst());
  }

  /** Returns the address of the interface with the default route. */
  public Optional<IpAddress> outward() {
    return Stream.of(IpAddress.ofIpv4(0), new IpAddress(0, 0)).map(any -> new Subnet(any, 0))
        .flatMap(everything -> routes().filter(way -> way.destination().equals(everything)))
        .flatMap(way -> of(way.link()).stream()).findFirst();
  }

  /** Returns whether the address is on an interface with a default route, which is the public one on rented servers. */
  public boolean hasDefaultRoute(IpAddress address) {
    return assigned().filter(held -> held.address().equals(address))
        .anyMatch(held -> routes().anyMatch(way -> way.link().equals(held.link()) && way.destination().prefixLength() == 0));
  }

  /** Returns the addresses and routes for managers. If there are too many, it prefers IPv4 addresses and large routes. */
  public MachineNetwork report() {
    Stream<IpAddress> addresses = assigned().filter(held -> !MachineRoutes.isInternal(held.link())).map(LinkAddress::address);
    List<Subnet> routes = new ArrayList<>();
    routes().filter(way -> !MachineRoutes.isInternal(way.link()) && !MachineRoutes.isDefault(way.destination()))
        .map(RouteEntry::destination).sorted(Comparator.comparing(Subnet::prefixLength).thenComparing(Subnet::base))
        .forEachOrdered(route -> {
          if (routes.size() < MAX_REPORTED && routes.stream().noneMatch(route::overlaps)) {
            routes.add(route);
          }
        });
    return MachineNetwork.newBuilder().addAllRoutes(routes.stream().map(Subnet::toString).toList())
        .addAllAddresses(addresses.distinct().sorted().limit(MAX_REPORTED).map(IpAddress::toString).toList()).build();
  }

  private Stream<LinkAddress> assigned() {
    return own.stream().filter(LinkAddress.class::isInstance).map(LinkAddress.class::cast);
  }

  private Stream<RouteEntry> routes() {
    return own.stream().flatMap(object -> switch (object) {
      case LinkAddress held -> Subnet.parse(held.address() + "/" + held.prefixLength()).stream()
          .map(subnet -> new RouteEntry(subnet, held.link()));
      case Route route when route.table() == Route.MAIN -> Stream.of(new RouteEntry(route.destination(), route.link()));
      default -> Stream.empty();
    });
  }
}
