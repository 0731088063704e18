package io.swarmd.network;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Route;
import java.util.List;
import java.util.Optional;

/**
 * Machines behind a router with NAT. They have the addresses 10.207.SITE.N. The others see them as 10.0.1.SITE, and cannot open
 * connections to them.
 */
final class Site {

  private static final String FORWARD = "ipv4/ip_forward";

  private final Machines machines;
  private final int number;
  private final NetworkNamespace router;

  /** @param number differs from the numbers of all machines */
  Site(Machines machines, int number) {
    this.machines = machines;
    this.number = number;
    machines.addCable("site" + number);
    router = machines.plugIn(number).own();
    machines.plugIn(router, "inner" + number, "site" + number, "eth1", inside(1));
    router.set(FORWARD, "1");
    translate("masquerade");
  }

  /** Returns the address of the router on the common network. */
  IpAddress outside() {
    return Machines.address(number);
  }

  IpAddress inside(int machine) {
    return IpAddress.parse("10.207." + number + "." + machine).orElseThrow();
  }

  /** Adds a machine. */
  Kernel plugIn(int machine) {
    NetworkNamespace made = machines.plugIn(machine, "site" + number, inside(machine));
    made.change(List.of(), List.of(new Route(
        Route.MAIN, Subnet.parse("0.0.0.0/0").orElseThrow(), Optional.of(inside(1)), "eth0")));
    return machines.kernel(made);
  }

  private void translate(String how) {
    router.filter("""
        table ip nat
        delete table ip nat
        table ip nat {
          chain leaving {
            type nat hook postrouting priority 100;
            oifname "eth0" %s
          }
        }
        """.formatted(how));
  }

  void raiseMtu(int mtu) {
    machines.raiseMtu(number, machines.kernel(router), mtu);
  }

  /** Forwards a UDP port to the tunnel of a machine. */
  void forward(int port, int machine) {
    router.filter("""
        add chain ip nat arriving { type nat hook prerouting priority -100; }
        add rule ip nat arriving iifname "eth0" udp dport %d dnat to %s:51820
        """.formatted(port, inside(machine)));
  }

  /** Sends from random ports, different ones for each receiver, as some routers do. */
  void choosePortsAtRandom() {
    translate("masquerade fully-random");
  }

  /** Forgets all connections, and sends from other ports from now on. Answers to the old ones are lost. */
  void movePorts() {
    translate("ip protocol udp masquerade to :30000-39999 fully-random");
    router.forgetDatagrams(router.trackedDestinations());
  }

  /** Stops or allows all packets through the router. */
  void connect(boolean connected) {
    router.set(FORWARD, connected ? "1" : "0");
  }
}
