package io.swarmd.network.overlay;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the MSS of new TCP connections through the tunnel, so that their packets need no fragments. The MTU of tasks cannot be
 * lowered instead: the bridge would drop the packets of open connections, and of nodes that use no tunnel. Not thread-safe.
 */
final class SegmentLimit {

  private static final Logger log = LoggerFactory.getLogger(SegmentLimit.class);
  private static final int INTERNET_MTU = 1500;
  private static final int IPV4_AND_TCP_BYTES = 40;
  private static final int IPV6_AND_TCP_BYTES = 60;

  private final NetworkNamespace network;
  private int appliedMtu;

  SegmentLimit(NetworkNamespace network) {
    this.network = network;
  }

  void apply(Underlay tunnel) {
    int mtu = tunnel.innerMtu(Math.min(tunnel.mtu(), INTERNET_MTU));
    if (mtu != appliedMtu) {
      appliedMtu = mtu;
      try {
        network.filter("""
            table bridge swarmd_tunnel
            delete table bridge swarmd_tunnel
            table bridge swarmd_tunnel {
              chain limit_segments {
                meta protocol ip tcp option maxseg size > %2$d tcp option maxseg size set %2$d
                meta protocol ip6 tcp option maxseg size > %3$d tcp option maxseg size set %3$d
              }
              chain passing {
                type filter hook forward priority 0;
                iifname "%1$s" tcp flags & syn == syn jump limit_segments
                oifname "%1$s" tcp flags & syn == syn jump limit_segments
              }
            }
            """.formatted(OverlayState.SITES, mtu - IPV4_AND_TCP_BYTES, mtu - IPV6_AND_TCP_BYTES));
      } catch (KernelException unsupported) {
        // Traffic still passes, in fragments.
        log.info("TCP through the tunnel is slower, because its segment size cannot be limited: {}", unsupported.getMessage());
      }
    }
  }
}
