package io.swarmd.allocator.pool;

import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.Subnet;

/** The subnets of the cluster, for both address families. */
public record Subnets(SubnetPool ipv4, LocalSubnets ipv6) {

  /** Takes exactly this subnet. Returns false if it overlaps one that is taken. */
  public boolean take(Subnet subnet) {
    return subnet.family() == AddressFamily.IPV4 ? ipv4.take(subnet) : ipv6.take(subnet);
  }

  /** Releases a subnet. It is not used again while there are others. */
  public void release(Subnet subnet) {
    if (subnet.family() == AddressFamily.IPV4) {
      ipv4.release(subnet);
    } else {
      ipv6.release(subnet);
    }
  }

  /** Releases a subnet that was never used, so that it can be used again at once. */
  public void undo(Subnet subnet) {
    if (subnet.family() == AddressFamily.IPV4) {
      ipv4.undo(subnet);
    } else {
      ipv6.undo(subnet);
    }
  }

  public int taken() {
    return ipv4.taken() + ipv6.taken();
  }
}
