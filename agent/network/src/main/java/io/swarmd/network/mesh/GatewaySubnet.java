package io.swarmd.network.mesh;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Route;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The subnets of a node's bridge for tasks. They are the same on every node where they are free, since they are not visible
 * outside the node.
 */
final class GatewaySubnet {

  static final Subnet IPV6 = Subnet.parse("fd73:7764:6777::/64").orElseThrow();
  /** The part of the IPv6 subnet that containers use. */
  static final Subnet CONTAINERS = Subnet.parse("fd73:7764:6777::c:0/111").orElseThrow();
  /** For containers that only serve and call published ports. */
  static final Subnet PORTS_ONLY = Subnet.parse("fd73:7764:6777::c:0/112").orElseThrow();
  /** For containers with outbound IPv6. */
  static final Subnet OUTBOUND = Subnet.parse("fd73:7764:6777::d:0/112").orElseThrow();
  private static final int LAST = 31;
  private static final int FIRST = 16;

  private GatewaySubnet() {}

  /**
   * Returns the bridge's current subnet, or the first that this machine does not use.
   *
   * @param present the node's network state
   * @throws IllegalStateException when all subnets are in use
   */
  static Subnet choose(Collection<KernelObject> present) {
    return present.stream().flatMap(GatewaySubnet::ofBridge).findFirst().orElseGet(() -> {
      List<Subnet> inUse = present.stream().flatMap(GatewaySubnet::usedBy).toList();
      return candidates().filter(candidate -> inUse.stream().noneMatch(candidate::overlaps)).findFirst().orElseThrow(
          () -> new IllegalStateException("this machine uses every subnet from 172.16.0.0/16 to 172.31.0.0/16: tasks"
              + " need one of them free"));
    });
  }

  private static Stream<Subnet> ofBridge(KernelObject object) {
    return object instanceof LinkAddress(String link, IpAddress address, int length)
        && link.equals(GatewayBridge.LINK) && address.isIpv4()
        ? Subnet.parse(address + "/" + length).stream() : Stream.of();
  }

  private static Stream<Subnet> usedBy(KernelObject object) {
    return switch (object) {
      case Route route when route.destination().prefixLength() > 0 -> Stream.of(route.destination());
      case LinkAddress address -> Subnet.parse(address.address() + "/" + address.prefixLength()).stream();
      default -> Stream.of();
    };
  }

  private static Stream<Subnet> candidates() {
    return IntStream.iterate(LAST, second -> second >= FIRST, second -> second - 1)
        .mapToObj(second -> Subnet.parse("172." + second + ".0.0/16").orElseThrow());
  }

  /** Returns the address with this number in a subnet. Number 1 is the bridge. */
  static IpAddress address(Subnet subnet, int number) {
    return subnet.isIpv4() ? IpAddress.ofIpv4(subnet.base().ipv4Bits() + number)
        : new IpAddress(subnet.base().high(), subnet.base().low() + number);
  }
}
