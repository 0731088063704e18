package io.swarmd.network;

import io.swarmd.api.PortConfig;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.model.status.NextStep;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds published ports that no client reaches, because the kernel cannot translate IPv6 to IPv4. On machines with an IPv4
 * address, such servers are common and no problem.
 */
final class Ipv4OnlyServers {

  private Ipv4OnlyServers() {}

  /**
   * All teams see the faults of a node, so they name no service.
   *
   * @param addresses of this machine
   */
  static List<NetworkFault> find(List<String> addresses, Collection<OpenTask> tasks) {
    if (addresses.isEmpty() || addresses.stream().flatMap(text -> IpAddress.parse(text).stream()).anyMatch(IpAddress::isIpv4)) {
      return List.of();
    }
    return tasks.stream().flatMap(Ipv4OnlyServers::unreachable)
        .map("published port %s refuses clients: the node has only IPv6, and its task listens only on IPv4"::formatted)
        .distinct().sorted().map(text -> NetworkFault.newBuilder().setCode(NetworkFault.Code.IPV4_ONLY_SERVER).setText(text)
            .setNextStep(NextStep.LISTEN_ON_IPV6.text()).build()).toList();
  }

  private static Stream<String> unreachable(OpenTask open) {
    List<PublishedRange> ranges = PublishedRange.of(open.task()).stream().filter(Ipv4OnlyServers::isPublic).toList();
    Set<Integer> ipv4Only = ranges.isEmpty() ? Set.of() : open.namespace().ipv4OnlyPorts();
    return ranges.stream()
        .filter(range -> ipv4Only.stream().anyMatch(port -> port >= range.target() && port <= range.targets().last()))
        .map(range -> range.ports().numbers());
  }

  private static boolean isPublic(PublishedRange range) {
    return range.ports().protocol() == PortConfig.Protocol.TCP && range.isIngress() && range.addresses().isEmpty();
  }
}
