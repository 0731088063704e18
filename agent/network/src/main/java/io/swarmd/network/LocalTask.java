package io.swarmd.network;

import io.swarmd.api.Task;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.network.state.ClusterNetworks;
import java.util.List;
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
  public List<PublishedRange> ingressRanges() {
    return PublishedRange.of(task).stream().filter(PublishedRange::isIngress).toList();
  }

  /** Returns its ports as the managers announce them, which is in pieces while other tasks have overlapping ranges. */
  Stream<PortRange> ingressPorts(ClusterNetworks state) {
    return ingressRanges().stream().map(PublishedRange::ports).flatMap(own -> own.isSingle() ? Stream.of(own)
        : Stream.concat(Stream.of(own), state.shares().keySet().stream().filter(own::overlaps)));
  }
}
