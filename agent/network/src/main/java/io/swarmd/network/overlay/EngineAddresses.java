package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import java.util.List;

/**
 * Translates the addresses of Docker Engines in the ingress network. Engines address tasks and nodes behind published ports by
 * their ingress addresses, which machines often use themselves, such as those of 10.0.0.0/24. Nodes that run swarmd use addresses
 * of the block 198.18.0.0/15 instead, which is reserved for device tests. The ingress network's bridge rewrites the addresses of
 * packets to and from Engines. Pure.
 */
public final class EngineAddresses {

  /** The first half of the block is for nodes that run swarmd, the second for Engines and their tasks. */
  public static final Subnet NODES = Subnet.parse("198.18.0.0/16").orElseThrow();
  public static final Subnet ENGINES = Subnet.parse("198.19.0.0/16").orElseThrow();

  private static final String TABLE = "swarmd_engines";
  private static final String FAMILY = "bridge";
  private static final long HOST_BITS = 0xffff;

  private EngineAddresses() {}

  /** Returns this node's address for an Engine, or for a task on one. */
  public static IpAddress of(IpAddress inIngress) {
    return IpAddress.ofIpv4(ENGINES.base().ipv4Bits() | inIngress.ipv4Bits() & HOST_BITS);
  }

  /**
   * Returns the packet rules of the ingress network's bridge. All packets from Engines are delivered to this node, whichever of
   * its tasks and MAC addresses they name.
   *
   * @param leg this node's addresses in the ingress network, such as {@code 10.0.0.2/24}
   */
  public static String rules(List<String> leg) {
    String written = leg.stream().filter(address -> address.indexOf(':') < 0).findFirst().orElseThrow();
    IpAddress own = Subnet.parseAddress(written).orElseThrow();
    Subnet ingress = Subnet.parse(written).orElseThrow();
    IpAddress base = IpAddress.ofIpv4(ingress.base().ipv4Bits() & ~HOST_BITS);
    return """
        table %1$s %2$s
        delete table %1$s %2$s
        table %1$s %2$s {
          chain passing {
            type filter hook prerouting priority -300;
            iifname "%3$s" ip saddr %4$s ip daddr %4$s ether daddr set %5$s ip saddr set %6$s ip daddr set %7$s
            iifname != "%3$s" ip daddr %8$s ip saddr set %9$s ip daddr set %10$s
          }
        }
        """.formatted(FAMILY, TABLE, OverlayState.VXLAN, ingress, MacAddress.of(own), moved("saddr", ENGINES.base()),
        moved("daddr", NODES.base()), ENGINES, moved("saddr", base), moved("daddr", base));
  }

  /** Returns whether the network's namespace has the rules. */
  public static boolean hasRules(NetworkNamespace network) {
    return !network.listTable(FAMILY, TABLE).isEmpty();
  }

  /** Returns an expression that replaces the upper 16 bits of an address. */
  private static String moved(String address, IpAddress base) {
    return "ip " + address + " & 0.0.255.255 | " + base;
  }
}
