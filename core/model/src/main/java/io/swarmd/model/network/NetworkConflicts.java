package io.swarmd.model.network;

import io.swarmd.api.IPAMOptions;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.model.address.Subnet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds where a network of a deploy would not be as its file says. Pure. */
public final class NetworkConflicts {
  private NetworkConflicts() {}

  /** Compares what the file asks for, since managers add options and subnets of their own. */
  public static Optional<String> withExisting(NetworkSpec wanted, Network existing) {
    NetworkSpec stored = existing.getSpec();
    List<String> changes = new ArrayList<>();
    if (wanted.getInternal() != stored.getInternal()) {
      changes.add("internal: " + wanted.getInternal());
    }
    if (wanted.getAttachable() && !stored.getAttachable()) {
      changes.add("attachable: true");
    }
    if (wanted.getIpv6Enabled() && !stored.getIpv6Enabled()) {
      changes.add("enable_ipv6: true");
    }
    new TreeMap<>(wanted.getDriverConfig().getOptionsMap()).forEach((name, value) -> {
      if (!value.equals(stored.getDriverConfig().getOptionsMap().get(name))) {
        changes.add("the driver option " + name);
      }
    });
    List<Subnet> present = Stream.concat(subnets(existing.getIpam()), subnets(stored.getIpam())).toList();
    subnets(wanted.getIpam()).filter(subnet -> !present.contains(subnet)).forEach(subnet -> changes.add("the subnet " + subnet));
    return changes.isEmpty() ? Optional.empty() : Optional.of("it exists without " + String.join(" and ", changes)
        + ", and a network cannot change: give the network another name");
  }

  /** For a new network. Its tasks could not start. */
  public static Optional<String> withOthers(NetworkSpec wanted, Collection<Network> others) {
    return overlaySubnets(wanted).flatMap(subnet -> others.stream()
        .filter(other -> subnets(other.getIpam()).anyMatch(subnet::overlaps))
        .map(other -> subnet + " overlaps network " + other.getSpec().getAnnotations().getName() + ": choose another subnet"))
        .findFirst();
  }

  /** A warning for a new network: its tasks may have no need for those machines. */
  public static Optional<String> withRoutes(NetworkSpec wanted, Supplier<List<Node>> nodes) {
    return overlaySubnets(wanted).flatMap(subnet -> nodes.get().stream()
        .flatMap(node -> MachineRoutes.of(node.getDescription().getNetwork()).stream()).filter(subnet::overlaps)
        .map(route -> "network " + wanted.getAnnotations().getName() + ": " + subnet + " overlaps the route " + route
            + " of a node, so its tasks cannot reach machines there")).findFirst();
  }

  private static Stream<Subnet> overlaySubnets(NetworkSpec network) {
    return Set.of("", "overlay").contains(network.getDriverConfig().getName()) ? subnets(network.getIpam()) : Stream.empty();
  }

  private static Stream<Subnet> subnets(IPAMOptions ipam) {
    return ipam.getConfigsList().stream().flatMap(config -> Subnet.parse(config.getSubnet()).stream());
  }
}
