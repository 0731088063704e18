package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.tunnel.WireGuard;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses between the kernel's WireGuard and wireguard-go. */
public final class WireGuards {

  private static final Logger log = LoggerFactory.getLogger(WireGuards.class);

  private WireGuards() {}

  /**
   * Returns the WireGuard of this machine: the kernel's, or else wireguard-go. Creates nothing that stays.
   *
   * @throws KernelException with the reason for users when there is none
   */
  public static WireGuard ofThisMachine() {
    WireGuard found = choose(KernelWireGuard.missing(), WireGuardGo.find());
    log.info("encrypted networks use the WireGuard of {}", found.name());
    return found;
  }

  /** @param kernelMissing why the kernel has none; empty when it has */
  static WireGuard choose(Optional<KernelException> kernelMissing, Optional<WireGuardGo> program) {
    if (kernelMissing.isEmpty()) {
      return new KernelWireGuard();
    }
    KernelException rejection = kernelMissing.get();
    return switch (rejection.errno()) {
      case Errno.EPERM, Errno.EACCES ->
          throw new KernelException("this process may not create WireGuard interfaces: run swarmd as root", rejection.errno());
      case Errno.EOPNOTSUPP, Errno.ENOENT -> program.orElseThrow(() -> new KernelException("the kernel has no WireGuard (it came "
          + "with Linux 5.6, and is off in FIPS mode), and wireguard-go is not installed: apt-get install wireguard-go",
          rejection.errno()));
      default -> program.orElseThrow(() -> rejection);
    };
  }

  static KernelException portInUse(int port) {
    return new KernelException("UDP port " + port + " of this node is in use, and encrypted networks need it: stop the program "
        + "that has it (\"ss -lunp\" lists them), or choose another port with --tunnel-port", Errno.EADDRINUSE);
  }
}
