package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.KernelRefusal;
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
   * @throws KernelRefusal with the reason for users when there is none
   */
  public static WireGuard ofThisMachine() {
    WireGuard found = choose(KernelWireGuard.missing(), WireGuardGo.find());
    log.info("encrypted networks use the WireGuard of {}", found.name());
    return found;
  }

  /** @param kernelMissing why the kernel has none; empty when it has */
  static WireGuard choose(Optional<KernelRefusal> kernelMissing, Optional<WireGuardGo> program) {
    if (kernelMissing.isEmpty()) {
      return new KernelWireGuard();
    }
    KernelRefusal refusal = kernelMissing.get();
    return switch (refusal.errno()) {
      case Errno.EPERM, Errno.EACCES ->
          throw new KernelRefusal("this process may not create WireGuard interfaces: run swarmd as root", refusal.errno());
      case Errno.EOPNOTSUPP, Errno.ENOENT -> program.orElseThrow(() -> new KernelRefusal("the kernel has no WireGuard (it came "
          + "with Linux 5.6, and is off in FIPS mode), and wireguard-go is not installed: apt-get install wireguard-go",
          refusal.errno()));
      default -> program.orElseThrow(() -> refusal);
    };
  }

  static KernelRefusal portInUse(int port) {
    return new KernelRefusal("UDP port " + port + " of this node is in use, and encrypted networks need it: stop the program "
        + "that has it (\"ss -lunp\" lists them), or choose another port with --tunnel-port", Errno.EADDRINUSE);
  }
}
