package io.swarmd.network.mesh;

import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.overlay.EngineAddresses;
import io.swarmd.network.state.ClusterNetworks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The tasks on Docker Engines that serve published ports. Connections go directly to the task's address and the published port,
 * which the Engine forwards to the task's own port.
 *
 * @param addresses of all these tasks, including those that take no new connections
 */
record EngineTasks(Map<PortRange, List<IpAddress>> byPort, Set<IpAddress> addresses) {

  static EngineTasks of(ClusterNetworks state) {
    Map<PortRange, List<IpAddress>> byPort = new HashMap<>();
    Set<IpAddress> addresses = new HashSet<>();
    if (state.nodes().values().stream().anyMatch(NetworkNode::getEngine)) {
      state.networks().values().forEach(members -> members.endpoints().values().stream()
          .filter(task -> task.getIngressPortsCount() > 0 && state.isReady(task.getNodeId())
              && state.nodes().get(task.getNodeId()).getEngine())
          .forEach(task -> address(task).ifPresent(address -> {
            addresses.add(address);
            task.getIngressPortsList().stream().filter(port -> task.getServing() && isOwner(state, task, port))
                .forEach(port -> byPort.computeIfAbsent(PortRange.of(port), any -> new ArrayList<>()).add(address));
          })));
    }
    return new EngineTasks(byPort, addresses);
  }

  static List<IpAddress> addressesOn(Set<String> nodeIds, ClusterNetworks state) {
    return state.ingress().stream().flatMap(ingress -> state.members(ingress.getId()).endpoints().values().stream())
        .filter(task -> nodeIds.contains(task.getNodeId())).flatMap(task -> address(task).stream()).toList();
  }

  private static Optional<IpAddress> address(NetworkEndpoint task) {
    return task.getAddressesList().stream().flatMap(text -> Subnet.parseAddress(text).stream()).filter(IpAddress::isIpv4)
        .findFirst().map(EngineAddresses::of);
  }

  /** Returns whether the port still belongs to the task's service. It may have moved to another service. */
  private static boolean isOwner(ClusterNetworks state, NetworkEndpoint task, IngressPort port) {
    PortRange range = PortRange.of(port);
    Stream<IngressPort> published = range.isSingle() ? Stream.ofNullable(state.ports().get(range))
        : state.ports().values().stream().filter(other -> PortRange.of(other).overlaps(range));
    return published.map(IngressPort::getServiceId).distinct().toList().equals(List.of(task.getServiceId()));
  }
}
