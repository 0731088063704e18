package io.swarmd.model.network;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import java.util.Optional;

/** The machine's own network, used by a task: its listening ports are the machine's ports, and it is in no other network. */
public final class HostNetwork {

  private static final String DRIVER = "host";

  private HostNetwork() {}

  /** Whether this is the machine's own network. */
  public static boolean is(Network network) {
    return network.getDriverState().getName().equals(DRIVER) || network.getSpec().getDriverConfig().getName().equals(DRIVER);
  }

  /**
   * Why a task cannot be reached as its service requires: it uses the machine's network, and its ports are published on every
   * node.
   */
  public static Optional<String> conflict(Task task) {
    boolean everywhere = task.getEndpoint().getPortsList().stream()
        .anyMatch(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS);
    return everywhere && task.getNetworksList().stream().map(NetworkAttachment::getNetwork).anyMatch(HostNetwork::is)
        ? Optional.of("network host cannot be combined with ingress ports: remove the ports, as the task uses the host's ports "
            + "directly, or remove the network")
        : Optional.empty();
  }
}
