package io.swarmd.network.vip;

import io.swarmd.model.address.IpAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets a task's flows to some destinations. The kernel scans the connections of the whole machine for that, which takes
 * milliseconds for each task, so it is done in the background and once for all changes until then. Thread-safe.
 */
final class FlowResets {

  private static final Logger log = LoggerFactory.getLogger(FlowResets.class);

  private final Consumer<Set<IpAddress>> reset;
  private final Executor background;
  private final Set<IpAddress> pending = new HashSet<>();

  FlowResets(Consumer<Set<IpAddress>> reset, Executor background) {
    this.reset = reset;
    this.background = background;
  }

  synchronized void add(Set<IpAddress> destinations) {
    boolean isScheduled = !pending.isEmpty();
    if (pending.addAll(destinations) && !isScheduled) {
      background.execute(this::run);
    }
  }

  /** Keeps only the pending destinations that the function selects. */
  synchronized void retain(Function<Set<IpAddress>, Set<IpAddress>> select) {
    if (!pending.isEmpty()) {
      pending.retainAll(select.apply(Set.copyOf(pending)));
    }
  }

  private synchronized Set<IpAddress> take() {
    Set<IpAddress> taken = Set.copyOf(pending);
    pending.clear();
    return taken;
  }

  private void run() {
    try {
      reset.accept(take());
    } catch (RuntimeException failure) {
      log.debug("cannot reset the flows of a task, which may have ended", failure);
    }
  }
}
