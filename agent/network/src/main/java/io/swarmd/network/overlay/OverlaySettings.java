package io.swarmd.network.overlay;

import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.kernel.LinkAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The settings of an overlay network, regardless of its members.
 *
 * @param name the name that users see
 * @param vxlanId its VXLAN id
 * @param extraSegments the segments of its other subnets, for which Docker Engines use VXLAN ids of their own
 * @param port the UDP port that all nodes use; empty while it is unknown, and then the existing one stays
 * @param gateways the bridge's addresses, the same on every node, one per subnet
 * @param mtu the MTU between the machines, if a user set it
 * @param tunnelled whether its traffic between nodes goes through encrypted tunnels only
 */
public record OverlaySettings(String name, int vxlanId, List<Segment> extraSegments, OptionalInt port, List<LinkAddress> gateways,
    OptionalInt mtu, boolean tunnelled) {

  private static final String IDS = "com.docker.network.driver.overlay.vxlanid_list";
  private static final String MTU = "com.docker.network.driver.mtu";
  private static final int MIN_MTU = 576;
  private static final int MAX_MTU = 65_535;
  private static final int MIN_IPV6_MTU = 1280;

  /**
   * Reads the settings from the managers' network object.
   *
   * @param port zero when unknown
   * @throws IllegalArgumentException with a message for users, when the settings are invalid
   */
  public static OverlaySettings of(Network network, int port) {
    String name = network.getSpec().getAnnotations().getName();
    Map<String, String> options = new HashMap<>(network.getSpec().getDriverConfig().getOptionsMap());
    options.putAll(network.getDriverState().getOptionsMap());
    List<LinkAddress> gateways = network.getIpam().getConfigsList().stream().flatMap(config -> gateway(config).stream())
        .toList();
    List<Integer> ids = vxlanIds(name, options.getOrDefault(IDS, ""));
    return new OverlaySettings(name, ids.getFirst(), extraSegments(network, ids),
        port == 0 ? OptionalInt.empty() : OptionalInt.of(port), gateways, mtu(name, options), NetworkTraits.tunnelled(network));
  }

  private static List<Integer> vxlanIds(String name, String ids) {
    List<String> all = Stream.of(ids.split(",", -1)).map(String::strip).toList();
    if (!all.stream().allMatch(id -> id.matches("[0-9]{1,8}") && Integer.parseInt(id) < 1 << 24)) {
      throw new IllegalArgumentException(
          "network " + name + " has no VXLAN number: its option " + IDS + " is \"" + ids + "\"");
    }
    return all.stream().map(Integer::valueOf).toList();
  }

  private static List<Segment> extraSegments(Network network, List<Integer> ids) {
    List<Subnet> subnets = network.getIpam().getConfigsList().stream()
        .flatMap(config -> Subnet.parse(config.getSubnet()).stream()).filter(Subnet::isIpv4).toList();
    return IntStream.range(1, Math.min(ids.size(), subnets.size()))
        .mapToObj(number -> new Segment(OverlayState.vxlan(number), ids.get(number), subnets.get(number))).toList();
  }

  /** Returns all VXLAN ids of the network. */
  public Set<Integer> vxlanIds() {
    return Stream.concat(Stream.of(vxlanId), extraSegments.stream().map(Segment::vxlanId)).collect(Collectors.toSet());
  }

  private static OptionalInt mtu(String name, Map<String, String> options) {
    String requested = options.getOrDefault(MTU, "");
    if (requested.isEmpty()) {
      return OptionalInt.empty();
    }
    int mtu = requested.matches("[0-9]{1,6}") ? Integer.parseInt(requested) : 0;
    if (mtu < MIN_MTU || mtu > MAX_MTU) {
      throw new IllegalArgumentException("network " + name + ": its option " + MTU + " is \"" + requested
          + "\", which is not a number from " + MIN_MTU + " to " + MAX_MTU);
    }
    return OptionalInt.of(mtu);
  }

  private static Optional<LinkAddress> gateway(IPAMConfig config) {
    Optional<IpAddress> address = IpAddress.parse(config.getGateway()).or(() -> Subnet.parseAddress(config.getGateway()));
    return Subnet.parse(config.getSubnet()).flatMap(subnet ->
        address.map(gateway -> new LinkAddress(OverlayState.BRIDGE, gateway, subnet.prefixLength())));
  }

  /**
   * Returns the MTU of tasks in this network. The kernel supports IPv6 only from 1,280 bytes. Where the machines' network allows
   * less, packets are fragmented there.
   */
  public int mtuOver(Underlay underlay) {
    boolean ipv6 = gateways.stream().anyMatch(gateway -> !gateway.address().isIpv4());
    return Math.max(underlay.innerMtu(mtu.orElse(underlay.mtu())), ipv6 ? MIN_IPV6_MTU : 0);
  }
}
