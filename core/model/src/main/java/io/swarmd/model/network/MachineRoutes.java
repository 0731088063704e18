package io.swarmd.model.network;

import io.swarmd.api.Network;
import io.swarmd.api.v1.MachineNetwork;
import io.swarmd.model.address.Subnet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The address ranges that machines use outside the swarm. Tasks cannot reach those that their networks overlap. Pure. */
public final class MachineRoutes {

  private static final Pattern CONTAINER_INTERFACE =
      Pattern.compile("lo|br-\\p{XDigit}{12}|(docker|swarmd|podman|cni|virbr|lx[cd]br|veth).*");
  /** VPNs override the default route with a few large ones, such as 0.0.0.0/1. */
  private static final int MIN_PREFIX_LENGTH = 8;

  public record Overlap(Subnet subnet, Subnet route) {}

  private MachineRoutes() {}

  /** Whether the interface leads only to the machine itself or its containers. */
  public static boolean isInternal(String interfaceName) {
    return CONTAINER_INTERFACE.matcher(interfaceName).matches();
  }

  public static boolean isDefault(Subnet destination) {
    return destination.prefixLength() < MIN_PREFIX_LENGTH;
  }

  public static List<Subnet> of(MachineNetwork machine) {
    return machine.getRoutesList().stream().flatMap(route -> Subnet.parse(route).stream()).toList();
  }

  /** Ignores the ingress network, in which neither machines nor their tasks have a route. */
  public static Optional<Overlap> overlap(Network network, Collection<Subnet> routes) {
    if (!NetworkTraits.overlay(network) || NetworkTraits.ingress(network)) {
      return Optional.empty();
    }
    return network.getIpam().getConfigsList().stream().flatMap(config -> Subnet.parse(config.getSubnet()).stream())
        .flatMap(subnet -> routes.stream().filter(subnet::overlaps).map(route -> new Overlap(subnet, route))).findFirst();
  }
}
