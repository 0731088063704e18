package io.swarmd.agent.docker;

import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.task.TaskName;
import java.util.List;

/**
 * Prepares network namespaces for containers in the same way as for processes. Podman has no network plugins, but it can start a
 * container in an existing namespace. Overlay networks, names and published ports are then those of the namespace.
 */
record PreparedNetworks(TaskNetworks networks, TaskFiles files) {

  private static final String HOSTS = "hosts";
  private static final String RESOLVER = "resolv.conf";

  /**
   * Whether the task needs such a namespace. Others have networks of the node, and ports that Podman publishes.
   *
   * @throws IllegalArgumentException if the task is to be in networks of both kinds
   */
  boolean isNeededBy(Task task) {
    List<NetworkAttachment> own =
        task.getNetworksList().stream().filter(attachment -> !NetworkTraits.overlay(attachment.getNetwork())).toList();
    if (own.isEmpty()) {
      return networks.isNeededBy(task);
    }
    if (own.size() < task.getNetworksCount()) {
      throw new IllegalArgumentException("Podman cannot attach a container to both swarm and local networks: omit "
          + own.getFirst().getNetwork().getSpec().getAnnotations().getName() + ", or use nodes with a Docker Engine");
    }
    return false;
  }

  /** Opens the namespace, if it is not open yet, and writes the files for the container. */
  PreparedNetwork prepare(Task task) {
    ProcessNetwork network = open(task);
    return new PreparedNetwork(network.namespace(), List.of(
        files.write(task.getId(), RESOLVER, network.resolvConf()), files.write(task.getId(), HOSTS, network.hosts())));
  }

  /** Writes the container's host name into its hosts file, which is known once it is created. */
  void writeHostname(Task task, String hostname) {
    String standIn = "\t" + hostname(task);
    files.write(task.getId(), HOSTS, open(task).hosts().stream()
        .map(line -> line.endsWith(standIn) ? line.replace(standIn, "\t" + hostname) : line).toList());
  }

  PortStatus ports(Task task) {
    return open(task).ports();
  }

  /** Opens the namespace; also called again for a container that an earlier process started. */
  ProcessNetwork open(Task task) {
    Task.Builder named = task.toBuilder();
    named.getSpecBuilder().getContainerBuilder().setHostname(hostname(task));
    return networks.open(named.build());
  }

  private static String hostname(Task task) {
    String given = task.getSpec().getContainer().getHostname();
    return task.getSpec().hasAttachment() ? task.getSpec().getAttachment().getContainerId()
        : given.isEmpty() ? TaskName.of(task) : given;
  }
}
