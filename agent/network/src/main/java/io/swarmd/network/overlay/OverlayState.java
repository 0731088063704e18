package io.swarmd.network.overlay;

import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The state of a network's namespace, apart from the members on other nodes: a bridge that connects the local tasks, and a VXLAN
 * interface to the other nodes. The VXLAN interface does not learn addresses from traffic. It gets them from {@link Peers}, so
 * that wrong entries cannot persist.
 */
public final class OverlayState {

  public static final String BRIDGE = "br0";
  public static final String VXLAN = "vx0";

  /** The VXLAN interface to other sites and the internet, through encrypted tunnels. Encrypted networks have none. */
  public static final String SITES = "vxsites";

  /** The name prefix of the bridge ports of tasks and of the node itself. */
  public static final String PORT = "hsw";

  private static final String ANY_VXLAN = "vx";

  private OverlayState() {}

  /** Returns the name of a subnet's VXLAN interface, counted from 0. */
  static String vxlan(int number) {
    return ANY_VXLAN + number;
  }

  static boolean isVxlan(String link) {
    return link.startsWith(ANY_VXLAN);
  }

  /**
   * @param ports the bridge ports of members on this node
   * @param sites whether there are members in other sites
   * @param own this node's address on the bridge, only in the ingress network
   */
  static Set<KernelObject> wanted(
      OverlaySettings settings, int mtu, Collection<String> ports, boolean sites, Optional<InnerAddress> own) {
    Set<KernelObject> wanted = new HashSet<>(settings.gateways());
    wanted.add(new Link(BRIDGE, mtu, own.map(InnerAddress::mac), Optional.empty()));
    own.ifPresent(address -> wanted.add(address.onBridge()));
    wanted.add(new Link(VXLAN, mtu, Optional.empty(), Optional.of(BRIDGE)));
    settings.extraSegments().forEach(segment -> wanted.add(new Link(segment.link(), mtu, Optional.empty(), Optional.of(BRIDGE))));
    if (sites) {
      wanted.add(new Link(SITES, mtu, Optional.empty(), Optional.of(BRIDGE)));
    }
    ports.forEach(port -> wanted.add(new Link(port, mtu, Optional.empty(), Optional.of(BRIDGE))));
    return wanted;
  }
}
