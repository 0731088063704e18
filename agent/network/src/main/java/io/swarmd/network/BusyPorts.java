package io.swarmd.network;

import io.swarmd.loop.EventLoop;
import io.swarmd.model.port.PortRange;
import java.time.Duration;
import java.util.Set;

/** Reports the published ports that other programs use, and retries them while there are any. Runs on the network loop. */
final class BusyPorts {

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  private final EventLoop loop;
  private final PublishedPorts ports;
  private final Runnable changed;
  private Set<PortRange> reported = Set.of();
  private boolean scheduled;

  BusyPorts(EventLoop loop, PublishedPorts ports, Runnable changed) {
    this.loop = loop;
    this.ports = ports;
    this.changed = changed;
  }

  /** Call this after ports were written. */
  void update() {
    if (!reported.equals(ports.busy())) {
      reported = ports.busy();
      changed.run();
    }
    if (!reported.isEmpty() && !scheduled) {
      scheduled = true;
      loop.schedule(RETRY_INTERVAL, () -> {
        scheduled = false;
        BestEffort.of("update published ports", ports::retryBusy);
        update();
      });
    }
  }
}
