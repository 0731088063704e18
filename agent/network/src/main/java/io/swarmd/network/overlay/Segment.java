package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.util.Collection;

/**
 * The VXLAN segment of a further IPv4 subnet. Docker Engines use a VXLAN id for each subnet, while nodes that run swarmd send all
 * their traffic to each other on the first.
 *
 * @param link the VXLAN interface for traffic from and to Engines
 * @param vxlanId its VXLAN id
 */
public record Segment(String link, int vxlanId, Subnet subnet) {

  /** Returns the interface that leads to an address on an Engine. */
  static String towards(IpAddress address, Collection<Segment> extraSegments) {
    return extraSegments.stream().filter(segment -> segment.subnet.contains(address)).map(Segment::link).findFirst()
        .orElse(OverlayState.VXLAN);
  }
}
