package io.swarmd.network.overlay;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Neighbour;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The address families that this machine's kernel supports. Some kernels are built or started without IPv6. Tasks then have only
 * their IPv4 addresses, without a warning.
 */
public record Families(boolean ipv6) {

  private static final Path IPV6 = Path.of("/proc/sys/net/ipv6");

  public static Families ofThisMachine() {
    return new Families(Files.exists(IPV6));
  }

  /** Returns whether the kernel supports the object's address family. */
  public boolean supports(KernelObject object) {
    return switch (object) {
      case LinkAddress held -> supports(held.address());
      case Neighbour neighbour -> supports(neighbour.address());
      default -> true;
    };
  }

  private boolean supports(IpAddress address) {
    return ipv6 || address.isIpv4();
  }
}
