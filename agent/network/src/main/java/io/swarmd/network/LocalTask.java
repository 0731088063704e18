package io.swarmd.network;

import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.state.PortKey;
import java.util.stream.Stream;

/**
 * A task of this node whose network is open.
 *
 * @param task as given to the executor, with the ports of its endpoint
 * @param outside the destination of published ports
 * @param serving whether the task takes new connections; open connections continue in any case
 */
public record LocalTask(Task task, OutsideLink outside, boolean serving) {

  /** Returns the subnets of its overlay networks. */
  public Stream<Subnet> overlaySubnets() {
    return RequiredNetworks.overlays(task).stream().flatMap(place -> place.getNetwork().getIpam().getConfigsList().stream())
        .flatMap(config -> Subnet.parse(config.getSubnet()).stream());
  }

  /** Returns the ports that every node publishes for it. */
  Stream<PortKey> ingressPorts() {
    return task.getEndpoint().getPortsList().stream().filter(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS)
        .map(port -> new PortKey(port.getProtocol(), port.getPublishedPort()));
  }
}
