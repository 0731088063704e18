package io.swarmd.network;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Route;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The networks of a hosting provider. Machine N has the public addresses 192.0.2.N and 2001:db8::N on a common segment, and the
 * private address 10.0.1.N/32, from which a router leads to 10.0.0.0/16 with a smaller MTU. Both networks filter ICMP.
 */
public final class Provider {

  public static final String PUBLIC_LINK = "up0";
  public static final String PRIVATE_LINK = "eth0";
  public static final int PRIVATE_MTU = 1450;
  static final int MAX_MTU = 9000;
  private static final String PRIVATE = "private";
  private static final String PUBLIC = "public";
  private static final int PUBLIC_MTU = 1500;
  private static final IpAddress ROUTER = IpAddress.parse("10.0.0.1").orElseThrow();

  private final NetworkNamespace wires;

  /** @param wires becomes the switches and the router */
  public Provider(NetworkNamespace wires) {
    this.wires = wires;
    wires.addBridge(PUBLIC);
    wires.addBridge(PRIVATE);
    // With these MTUs and settings, the switch drops packets that are too large for a machine instead of fragmenting them.
    wires.change(List.of(), List.of(new Link(PUBLIC, 0, Optional.empty(), Optional.empty()),
        new Link(PRIVATE, MAX_MTU, Optional.of(MacAddress.of(ROUTER)), Optional.empty()), new LinkAddress(PRIVATE, ROUTER, 16)));
    wires.setIfSupported(Map.of("ipv4/ip_forward", "1", "bridge/bridge-nf-call-iptables", "0"));
    wires.filter("""
        table bridge provider {
          chain no_icmp {
            ip protocol icmp drop
            icmpv6 type { destination-unreachable, packet-too-big, time-exceeded, echo-request } drop
          }
          chain leaving {
            type filter hook postrouting priority 0;
            oifname "public*" goto no_icmp
            oifname "private*" goto no_icmp
          }
        }
        """);
  }

  public static IpAddress privateAddress(int number) {
    return IpAddress.parse("10.0.1." + number).orElseThrow();
  }

  public static IpAddress publicIpv4(int number) {
    return IpAddress.parse("192.0.2." + number).orElseThrow();
  }

  public static IpAddress publicIpv6(int number) {
    return IpAddress.parse("2001:db8::" + number).orElseThrow();
  }

  /** Connects a machine to both networks. */
  public void plugIn(NetworkNamespace machine, int number) {
    plugIntoPublic(machine, number);
    plug(machine, PRIVATE, number, PRIVATE_LINK, PRIVATE_MTU);
    machine.change(List.of(), List.of(
        new Link(PRIVATE_LINK, 0, Optional.of(MacAddress.of(privateAddress(number))), Optional.empty()),
        new LinkAddress(PRIVATE_LINK, privateAddress(number), 32),
        new Route(Route.MAIN, new Subnet(ROUTER, 32), Optional.empty(), PRIVATE_LINK),
        new Route(Route.MAIN, Subnet.parse("10.0.0.0/16").orElseThrow(), Optional.of(ROUTER), PRIVATE_LINK)));
  }

  /** Connects the machine of another customer. */
  void plugIntoPublic(NetworkNamespace machine, int number) {
    plug(machine, PUBLIC, number, PUBLIC_LINK, PUBLIC_MTU);
    machine.change(List.of(), List.of(new Link(PUBLIC_LINK, 0, Optional.of(MacAddress.of(publicIpv4(number))), Optional.empty()),
        new LinkAddress(PUBLIC_LINK, publicIpv4(number), 24), new LinkAddress(PUBLIC_LINK, publicIpv6(number), 64)));
  }

  private void plug(NetworkNamespace machine, String network, int number, String link, int mtu) {
    wires.addVeth(network + number, machine, link, mtu);
    wires.change(List.of(), List.of(new Link(network + number, 0, Optional.empty(), Optional.of(network))));
  }

  /** Sets the largest packet that the private network delivers to a machine. */
  void setMtu(int number, int mtu) {
    wires.change(List.of(), List.of(new Link(PRIVATE + number, mtu, Optional.empty(), Optional.of(PRIVATE))));
  }

  void unplug(int number) {
    wires.change(Stream.of(PUBLIC, PRIVATE).map(network -> new Link(network + number, 0, Optional.empty(), Optional.empty()))
        .toList(), List.of());
  }
}
