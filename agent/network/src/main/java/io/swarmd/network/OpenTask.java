package io.swarmd.network;

import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.api.Task;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Optional;

/**
 * A task on this node whose network is open.
 *
 * @param process the network given to its process; empty for a container
 */
record OpenTask(Task task, NetworkNamespace namespace, OutsideLink outside, Optional<ProcessNetwork> process) {

  /** Returns whether the task takes new connections in any of its networks, according to the managers. */
  boolean isServing(ClusterNetworks state) {
    return task.getNetworksList().stream()
        .map(attachment -> state.members(attachment.getNetwork().getId()).endpoints().get(task.getId()))
        .anyMatch(endpoint -> endpoint != null && endpoint.getServing());
  }

  /** Returns whether the managers have sent the members of all its networks. */
  boolean hasNetworkState(ClusterNetworks state) {
    return RequiredNetworks.overlayIds(task).stream().allMatch(id -> state.members(id).network().isPresent());
  }
}
