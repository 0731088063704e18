package io.swarmd.simulation.check;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.node.NetworkCarrier;
import java.util.Map;
import java.util.Optional;

/** Whether a node supports a task's networks (docs/services/placement.md). */
final class NetworkRules {

  private NetworkRules() {}

  static Optional<String> rejectionReason(Task task, Node node) {
    if (task.getNetworksCount() > 0 && NetworkCarrier.of(node) == NetworkCarrier.NOBODY) {
      return Optional.of("node " + node.getId() + " carries no networks");
    }
    return task.getNetworksList().stream().map(NetworkAttachment::getNetwork).filter(network -> !encrypts(node, network))
        .findFirst().map(network -> "node " + node.getId() + " cannot encrypt " + network.getDriverState());
  }

  private static boolean encrypts(Node node, Network network) {
    Map<String, String> options = network.getDriverState().getOptionsMap();
    boolean engine = NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE;
    return !options.containsKey("encrypted")
        || (options.get("swarmd.encryption").equals("esp") ? engine : !engine && !node.getTunnel().getPublicKey().isEmpty());
  }
}
