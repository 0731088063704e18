package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.LinkAddress;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Addresses on a node's ingress bridge while a task or port is live there. Its kernel answers probes for them, so other
 * nodes learn of a dead task without a manager, and regardless of the task's own firewall. The addresses are hashes, and must be
 * the same in all releases. A collision on one node only makes a dead target look live.
 */
public final class Beacons {

  /** A reserved block, which no network uses. */
  private static final Subnet BLOCK = Subnet.parse("240.0.0.0/5").orElseThrow();
  private static final int HOST_MASK = -1 >>> BLOCK.prefixLength();

  private Beacons() {}

  public static IpAddress ofTask(String taskId) {
    return IpAddress.ofIpv4(BLOCK.base().ipv4Bits() | (taskId.hashCode() & HOST_MASK));
  }

  /** A range has only the beacon of its first port. */
  public static IpAddress ofPort(PortRange port) {
    return BLOCK.base().plus(((long) port.protocol().getNumber() << Short.SIZE) + port.first());
  }

  static boolean contains(IpAddress address) {
    return BLOCK.contains(address);
  }

  static Set<KernelObject> onBridge(Set<IpAddress> beacons) {
    return beacons.stream().map(beacon -> new LinkAddress(OverlayState.BRIDGE, beacon, Integer.SIZE)).collect(Collectors.toSet());
  }
}
