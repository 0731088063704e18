package io.swarmd.network.mesh;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.PolicyRule;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.rules.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives containers an IPv6 address on swarmd's own bridge when their Docker Engine connects them by IPv4 only, so that published
 * ports reach them by IPv6. In an IPv6 network, a container also reaches the outside world with it, but never other containers,
 * which the Engine isolates too. Everything disappears with the container's namespace.
 */
final class ContainerGateway {

  static final String PORT_PREFIX = "swarmd-c";

  /** Looked up after the container's own routes, so that a default route from the Engine has priority. */
  private static final int ROUTES = 0x5d01;
  private static final int LAST_PRIORITY = 32_767;
  private static final String LOOPBACK_LINK = "lo";

  private static final String TABLE = "swarmd_containers";
  /** The number of rules by the table's family. */
  private static final Map<String, Integer> RULES = Map.of("ip6", 7, "bridge", 4);

  private final Kernel kernel;

  ContainerGateway(Kernel kernel) {
    this.kernel = kernel;
  }

  /**
   * Returns whether a container needs the address: it has a use for IPv6, and its Engine has connected it by IPv4 only. The
   * connection is known once the container runs; before that, the Engine would disable IPv6 again.
   */
  static boolean isNeededBy(Task task, OutsideLink link) {
    return !link.gateway().isEmpty() && link.addresses().stream().allMatch(IpAddress::isIpv4)
        && (isOutbound(task) || PublishedRange.of(task).stream().anyMatch(PublishedRange::isIngress));
  }

  /** Other containers get no outbound IPv6, which would bypass a firewall that limits only their IPv4. */
  private static boolean isOutbound(Task task) {
    return task.getNetworksList().stream().map(NetworkAttachment::getNetwork)
        .anyMatch(network -> NetworkTraits.ipv6(network) && !NetworkTraits.ingress(network) && !network.getSpec().getInternal());
  }

  /** @return the container's new address */
  IpAddress connect(NetworkNamespace container, Task task) {
    NetworkNamespace node = kernel.own();
    // Removes an interface without its address: either a daemon stopped halfway, or the Engine has disabled IPv6 since.
    GatewayBridge.disconnect(container);
    GatewayBridge.bringUp(node, List.of(GatewaySubnet.IPV6));
    isolate();
    int number = GatewayBridge.attachPort(node, node.links(), container, PORT_PREFIX);
    IpAddress address = GatewaySubnet.address(isOutbound(task) ? GatewaySubnet.OUTBOUND : GatewaySubnet.PORTS_ONLY, number);
    configure(container, address);
    GatewayBridge.removeNeighbours(node, List.of(address));
    return address;
  }

  /** Writes the rules that keep containers apart, unless all of them are there. Returns whether any was missing. */
  boolean isolate() {
    NetworkNamespace node = kernel.own();
    boolean missing = RULES.entrySet().stream()
        .anyMatch(table -> Listing.rulesIn(node.listTable(table.getKey(), TABLE)) != table.getValue());
    if (missing) {
      node.filter(none() + rules());
    }
    return missing;
  }

  static void configure(NetworkNamespace container, IpAddress address) {
    // Engines disable IPv6 on all interfaces except those they give an address.
    container.set("ipv6/conf/" + GatewayBridge.INSIDE + "/disable_ipv6", "0");
    container.change(List.of(), inside(address));
  }

  /** Returns the address and routes inside a container. The prefix has 128 bits, so that all traffic passes through the node. */
  static List<KernelObject> inside(IpAddress address) {
    IpAddress bridge = GatewaySubnet.address(GatewaySubnet.IPV6, 1);
    List<KernelObject> inside = new ArrayList<>();
    inside.add(new Link(GatewayBridge.INSIDE, 0, Optional.empty(), Optional.empty()));
    inside.add(new LinkAddress(GatewayBridge.INSIDE, address, 128));
    inside.add(new Route(ROUTES, new Subnet(bridge, 128), Optional.empty(), GatewayBridge.INSIDE));
    inside.add(new Route(
        ROUTES, Subnet.parse(Family.IPV6.defaultRoute()).orElseThrow(), Optional.of(bridge), GatewayBridge.INSIDE));
    inside.add(new PolicyRule(true, LAST_PRIORITY, LOOPBACK_LINK, 0, 0, ROUTES));
    return inside;
  }

  void erase() {
    kernel.own().filter(none());
  }

  private static String none() {
    return """
        table ip6 %1$s
        delete table ip6 %1$s
        table bridge %1$s
        delete table bridge %1$s
        """.formatted(TABLE);
  }

  /** The bridge table is needed because the ip6 table does not see frames that go from one bridge port to another. */
  private static String rules() {
    return """
        table ip6 %1$s {
          chain forward {
            type filter hook forward priority -10;
            ct status dnat accept
            ct direction reply accept
            ip6 saddr %4$s reject with icmpv6 no-route
            ip6 saddr %2$s oifname "swarmd-*" reject with icmpv6 no-route
            ip6 saddr %2$s oifname "docker*" reject with icmpv6 no-route
            ip6 saddr %2$s oifname "br-*" ip6 daddr fc00::/7 reject with icmpv6 no-route
            ip6 daddr %2$s drop
          }
        }
        table bridge %1$s {
          chain forward {
            type filter hook forward priority 0;
            iifname "%3$s*" ether type != ip6 drop
            oifname "%3$s*" ether type != ip6 drop
            iifname "%3$s*" ip6 daddr { fe80::/10, ff00::/8 } drop
            oifname "%3$s*" ip6 daddr { fe80::/10, ff00::/8 } drop
          }
        }
        """.formatted(TABLE, GatewaySubnet.CONTAINERS, PORT_PREFIX, GatewaySubnet.PORTS_ONLY);
  }
}
