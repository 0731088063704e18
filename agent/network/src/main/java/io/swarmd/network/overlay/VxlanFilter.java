package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.Listing;
import io.swarmd.network.rules.RuleTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Drops the VXLAN packets of this node's networks unless another node sent them (docs/reference/data-plane.md, 2.2). The rules of
 * an earlier daemon stay until the first update. Methods block. Not thread-safe.
 */
public final class VxlanFilter {

  private static final String TABLE = "swarmd_vxlan";
  private static final String IPV4 = "ip";
  private static final List<String> FAMILIES = List.of(IPV4, "ip6");
  /** The VXLAN id, as offset and length in bits from the start of the UDP header. */
  private static final String VXLAN_ID = "@th,96,24";

  private final NetworkNamespace own;
  /** By family. */
  private final Map<String, RuleTable> written = new HashMap<>();
  private List<Subnet> allowed = List.of();
  /** What the written tables were built from. Most updates concern only tasks. */
  private Optional<Inputs> applied = Optional.empty();

  private record Inputs(Set<OverlaySettings> networks, IpAddress address, Set<IpAddress> nodes, Set<IpAddress> clearSenders,
      List<Subnet> allowed) {}

  public VxlanFilter(NetworkNamespace own) {
    this.own = own;
  }

  /** Sets further senders, for the next update. */
  public void allow(List<Subnet> senders) {
    allowed = List.copyOf(senders);
  }

  /**
   * @param address this node's data path address
   * @param nodes the data path addresses of the nodes that it knows
   * @param clearSenders those of the nodes that may send outside the tunnel
   */
  public void update(
      Collection<OverlaySettings> networks, IpAddress address, Collection<IpAddress> nodes, Collection<IpAddress> clearSenders) {
    Optional<Inputs> inputs =
        Optional.of(new Inputs(Set.copyOf(networks), address, Set.copyOf(nodes), Set.copyOf(clearSenders), allowed));
    if (inputs.equals(applied)) {
      return;
    }
    applied = Optional.empty();
    for (String family : FAMILIES) {
      RuleTable wanted = table(family, networks, address, nodes, clearSenders);
      // After a failure, the next update replaces the table.
      RuleTable before = written.remove(family);
      if (!wanted.equals(before)) {
        own.filter(before == null ? wanted.replacing() : wanted.changeFrom(before));
      }
      written.put(family, wanted);
    }
    applied = inputs;
  }

  private RuleTable table(String family, Collection<OverlaySettings> networks, IpAddress address, Collection<IpAddress> nodes,
      Collection<IpAddress> clearSenders) {
    boolean isIpv4 = family.equals(IPV4);
    String port = "udp dport " + set(networks.stream().map(network -> network.port().orElse(LocalOverlay.DEFAULT_PORT)));
    // Other programs may use the same port for networks of their own. Packets to other nodes are checked whatever their id,
    // because those nodes have networks that this one does not know.
    String ours = port + " " + VXLAN_ID + " " + set(networks.stream().flatMap(network -> network.vxlanIds().stream()));
    List<String> routed = new ArrayList<>();
    List<String> arriving = new ArrayList<>();
    List<String> masqueraded = new ArrayList<>();
    allowed.stream().filter(subnet -> subnet.isIpv4() == isIpv4).forEach(subnet -> {
      arriving.add(family + " saddr " + subnet + " accept");
      routed.add(family + " saddr " + subnet + " accept");
      masqueraded.add("ct original " + family + " saddr " + subnet + " accept");
    });
    if (address.isIpv4() == isIpv4) {
      String senders = addressSet(address, nodes);
      arriving.add(family + " daddr " + address + " " + family + " saddr " + addressSet(address, clearSenders)
          + " goto from_node");
      routed.add(family + " daddr " + senders + " fib saddr . iif oif missing drop");
      masqueraded.add("ct original " + family + " saddr " + senders + " accept");
      masqueraded.add(family + " daddr " + senders + " drop");
    }
    arriving.add("drop");
    return new RuleTable(family, TABLE, Map.of(), Map.of(
        "c_arriving", new Chain(Optional.of("type filter hook prerouting priority -300"),
            networks.isEmpty() ? List.of()
                : List.of(port + " fib daddr type unicast goto routed", ours + " goto arriving")),
        // The next node would get a forged packet on the right interface.
        "routed", new Chain(Optional.empty(), routed),
        "arriving", new Chain(Optional.empty(), arriving),
        // A source address can be forged. The interface must have this node's address, or lead back to the sender.
        "from_node", Chain.of("fib daddr . iif type local accept", "fib saddr . iif oif missing drop"),
        // After NAT, other nodes would take the packets of any container here for this node's.
        "c_leaving", new Chain(Optional.of("type filter hook postrouting priority 300"),
            networks.isEmpty() ? List.of() : List.of(port + " ct status snat goto masqueraded")),
        "masqueraded", new Chain(Optional.empty(), masqueraded)));
  }

  /** Returns this node's address, and the others of its family. */
  private static String addressSet(IpAddress own, Collection<IpAddress> others) {
    return set(Stream.concat(Stream.of(own), others.stream().filter(other -> other.isIpv4() == own.isIpv4())));
  }

  private static String set(Stream<?> elements) {
    return elements.map(String::valueOf).distinct().sorted().collect(Collectors.joining(", ", "{ ", " }"));
  }

  /** Restores the rules if another program has changed them. Returns descriptions of what it restored, for the log. */
  public List<String> repair() {
    List<RuleTable> changed = written.values().stream()
        .filter(table -> !Listing.matchesChains(table, own.listTable(table.family(), TABLE))).toList();
    changed.forEach(table -> own.filter(table.replacing()));
    return changed.isEmpty() ? List.of() : List.of("the VXLAN filter");
  }

  public void erase() {
    written.clear();
    applied = Optional.empty();
    FAMILIES.forEach(family -> own.filter(RuleTable.deleting(family, TABLE)));
  }
}
