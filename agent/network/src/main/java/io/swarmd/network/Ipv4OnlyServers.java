package io.swarmd.network;

import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.status.NextStep;
import java.util.Collection;
import java.util.List;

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
    return tasks.stream().flatMap(open -> open.task().getEndpoint().getPortsList().stream()
            .filter(port -> isPublic(open.task(), port) && open.namespace().ipv4OnlyPorts().contains(port.getTargetPort()))
            .map(port -> "published port %d refuses clients: the node has only IPv6, and its task listens only on IPv4"
                .formatted(port.getPublishedPort())))
        .distinct().sorted().map(text -> NetworkFault.newBuilder().setCode(NetworkFault.Code.IPV4_ONLY_SERVER).setText(text)
            .setNextStep(NextStep.LISTEN_ON_IPV6.text()).build()).toList();
  }

  private static boolean isPublic(Task task, PortConfig port) {
    return port.getProtocol() == PortConfig.Protocol.TCP && port.getPublishMode() == PortConfig.PublishMode.INGRESS
        && HostAddresses.of(task.getServiceAnnotations(), port).isEmpty();
  }
}
