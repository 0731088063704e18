package io.swarmd.network;

import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.TaskWork;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A task on this node whose network is open.
 *
 * @param process the network given to its process; empty for a container
 * @param connected the task with the networks that it is in now; differs only for a proxy, which is opened without any
 */
record OpenTask(Task task, NetworkNamespace namespace, OutsideLink outside, Optional<ProcessNetwork> process, Task connected) {

  OpenTask(Task task, NetworkNamespace namespace, OutsideLink outside, Optional<ProcessNetwork> process) {
    this(task, namespace, outside, process, task);
  }

  /** Returns whether the task takes new connections in any of its networks, according to the managers. */
  boolean isServing(ClusterNetworks state) {
    return endpoints(state).anyMatch(NetworkEndpoint::getServing);
  }

  /** Returns whether the task is kept after a switch to a newer set. */
  boolean isSuperseded(ClusterNetworks state) {
    return endpoints(state).anyMatch(NetworkEndpoint::getSuperseded);
  }

  private Stream<NetworkEndpoint> endpoints(ClusterNetworks state) {
    return task.getNetworksList().stream()
        .map(attachment -> state.members(attachment.getNetwork().getId()).endpoints().get(task.getId())).filter(Objects::nonNull);
  }

  /** Returns its addresses in its networks and on its outside link. */
  Set<IpAddress> addresses() {
    Stream<IpAddress> inNetworks = task.getNetworksList().stream().flatMap(attachment -> attachment.getAddressesList().stream())
        .flatMap(address -> Subnet.parseAddress(address).stream());
    return Stream.concat(inNetworks, outside.addresses().stream()).collect(Collectors.toSet());
  }

  /** Returns the connections that it has opened, and its ports on loopback. Blocks. */
  TaskWork work() {
    TaskWork.Builder work = TaskWork.newBuilder().addAllConnections(namespace.servers());
    namespace.listeners(false).forEach((port, addresses) -> {
      if (addresses.stream().allMatch(IpAddress::isLoopback)) {
        work.addLoopbackPorts(port);
      }
    });
    return work.build();
  }

  /** Returns whether the managers have sent the members of all its networks. */
  boolean hasNetworkState(ClusterNetworks state) {
    return RequiredNetworks.overlayIds(task).stream().allMatch(id -> state.members(id).network().isPresent());
  }
}
