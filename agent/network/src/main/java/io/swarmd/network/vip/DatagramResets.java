package io.swarmd.network.vip;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets a task's datagram flows. The kernel scans the connections of the whole machine for that, which takes milliseconds for
 * each task, so it is done in the background and once for all changes until then. Thread-safe.
 */
final class DatagramResets {

  private static final Logger log = LoggerFactory.getLogger(DatagramResets.class);

  private final NetworkNamespace namespace;
  private final Executor background;
  private final Set<IpAddress> pending = new HashSet<>();

  DatagramResets(NetworkNamespace namespace, Executor background) {
    this.namespace = namespace;
    this.background = background;
  }

  synchronized void add(Set<IpAddress> destinations) {
    boolean isScheduled = !pending.isEmpty();
    if (pending.addAll(destinations) && !isScheduled) {
      background.execute(this::reset);
    }
  }

  private synchronized Set<IpAddress> take() {
    Set<IpAddress> taken = Set.copyOf(pending);
    pending.clear();
    return taken;
  }

  private void reset() {
    try {
      namespace.forgetDatagrams(take());
    } catch (RuntimeException failure) {
      // Usually the task has ended. Flows to a backend are reset again when that is gone.
      log.debug("cannot reset the datagram flows in {}", namespace.path(), failure);
    }
  }
}
