package io.swarmd.model.network;

import io.swarmd.api.IPAMOptions;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.model.address.Subnet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Warns of explicit subnets that will not work as the user expects. Pure. */
public final class SubnetWarnings {
  private SubnetWarnings() {}

  public static Optional<String> of(NetworkSpec wanted, Collection<Network> stored, Supplier<List<Node>> nodes) {
    String name = wanted.getAnnotations().getName();
    Optional<Network> existing = stored.stream().filter(network -> name(network).equals(name)).findFirst();
    return subnets(wanted.getIpam()).flatMap(subnet ->
        existing.map(network -> ofChange(subnet, network)).orElseGet(() -> ofOverlap(wanted, subnet, stored, nodes)).stream())
        .findFirst().map(text -> "network " + name + ": " + text);
  }

  private static Optional<String> ofChange(Subnet subnet, Network network) {
    boolean hasIt = Stream.concat(subnets(network.getIpam()), subnets(network.getSpec().getIpam())).anyMatch(subnet::equals);
    return hasIt ? Optional.empty()
        : Optional.of("the subnet " + subnet + " is ignored, because a network cannot change: give the network another name");
  }

  private static Optional<String> ofOverlap(NetworkSpec wanted, Subnet subnet, Collection<Network> stored,
      Supplier<List<Node>> nodes) {
    if (!Set.of("", "overlay").contains(wanted.getDriverConfig().getName())) {
      return Optional.empty();
    }
    return stored.stream().filter(other -> subnets(other.getIpam()).anyMatch(subnet::overlaps)).findFirst()
        .map(other -> subnet + " overlaps network " + name(other) + ", so its tasks cannot start: choose another subnet")
        .or(() -> nodes.get().stream().flatMap(node -> MachineRoutes.of(node.getDescription().getNetwork()).stream())
            .filter(subnet::overlaps).findFirst()
            .map(route -> subnet + " overlaps the route " + route + " of a node, so its tasks cannot reach machines there"));
  }

  private static Stream<Subnet> subnets(IPAMOptions ipam) {
    return ipam.getConfigsList().stream().flatMap(config -> Subnet.parse(config.getSubnet()).stream());
  }

  private static String name(Network network) {
    return network.getSpec().getAnnotations().getName();
  }
}
