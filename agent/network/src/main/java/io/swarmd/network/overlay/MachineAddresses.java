package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Route;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The addresses of this machine, except those of the loopback interface.
 *
 * @param own the state of the node's namespace
 */
public record MachineAddresses(Collection<KernelObject> own) {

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
