package io.swarmd.network;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.network.NetworkTraits;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The networks that a task requires on its node. */
final class RequiredNetworks {

  private static final String HOST = "host";

  private RequiredNetworks() {}

  /** Returns whether the task needs an overlay network, or published ports without being on the host network. */
  static boolean of(Task task) {
    boolean onHost = task.getNetworksList().stream().anyMatch(attachment -> isHost(attachment.getNetwork()));
    return !onHost && (task.getEndpoint().getPortsCount() > 0
        || task.getNetworksList().stream().anyMatch(attachment -> NetworkTraits.overlay(attachment.getNetwork())));
  }

  private static boolean isHost(Network network) {
    return network.getDriverState().getName().equals(HOST) || network.getSpec().getDriverConfig().getName().equals(HOST);
  }

  /**
   * Returns the task's attachments to overlay networks, except the ingress network: published ports reach the task another way.
   */
  static List<NetworkAttachment> overlays(Task task) {
    return task.getNetworksList().stream()
        .filter(attachment -> NetworkTraits.overlay(attachment.getNetwork())
            && !NetworkTraits.ingress(attachment.getNetwork()))
        .toList();
  }

  static Set<String> overlayIds(Task task) {
    return overlays(task).stream().map(attachment -> attachment.getNetwork().getId()).collect(Collectors.toSet());
  }
}
