package io.swarmd.network;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.TrafficTap;
import io.swarmd.network.liveness.OutgoingTraffic;
import io.swarmd.network.overlay.LocalOverlay;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Taps the VXLAN interfaces of this node's networks. Not thread-safe. */
final class OverlayTraffic implements OutgoingTraffic {

  private static final Logger log = LoggerFactory.getLogger(OverlayTraffic.class);

  private record Exit(LocalOverlay overlay, String link) {}

  private final Overlays overlays;
  private final Map<Exit, TrafficTap> taps = new HashMap<>();

  OverlayTraffic(Overlays overlays) {
    this.overlays = overlays;
  }

  @Override
  public boolean hasFlowed() {
    Set<Exit> exits = new HashSet<>();
    overlays.all().forEach(overlay -> overlay.vxlanLinks().forEach(link -> exits.add(new Exit(overlay, link))));
    // A tap would keep a removed network alive.
    taps.keySet().stream().filter(exit -> !exits.contains(exit)).toList().forEach(this::close);
    boolean hasFlowed = false;
    for (Exit exit : exits) {
      hasFlowed |= mayHaveFlowed(exit);
    }
    return hasFlowed;
  }

  private boolean mayHaveFlowed(Exit exit) {
    try {
      if (taps.containsKey(exit)) {
        return taps.get(exit).takePackets();
      }
      taps.put(exit, exit.overlay().namespace().trafficTap(exit.link()));
    } catch (KernelException failure) {
      // The interface may have been replaced.
      log.debug("cannot tap {}: {}", exit.link(), failure.getMessage());
      close(exit);
    }
    return true;
  }

  @Override
  public void onNextPacket(Runnable action) {
    for (TrafficTap tap : taps.values()) {
      var _ = tap.nextPacket().thenRun(action);
    }
  }

  private void close(Exit exit) {
    if (taps.containsKey(exit)) {
      taps.remove(exit).close();
    }
  }

  @Override
  public void release() {
    List.copyOf(taps.keySet()).forEach(this::close);
  }
}
