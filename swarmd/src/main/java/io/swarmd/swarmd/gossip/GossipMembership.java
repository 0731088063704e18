package io.swarmd.swarmd.gossip;

import io.swarmd.gossip.Gossip;
import io.swarmd.gossip.GossipListener;
import io.swarmd.loop.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's gossip member, while there is one. A Docker Engine of the cluster on the same machine needs the default port, so
 * the member moves to another when an Engine appears, and back when it is gone. Used on one loop.
 */
final class GossipMembership {

  private static final Logger log = LoggerFactory.getLogger(GossipMembership.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  private final EventLoop loop;
  private final EngineGossip.Starter start;
  private final Supplier<GossipListener> listener;
  private final Runnable onRetry;
  private Optional<Gossip> member = Optional.empty();
  private boolean besideEngine;
  private boolean waiting;

  /** @param onRetry called some time after the port was found in use */
  GossipMembership(EventLoop loop, EngineGossip.Starter start, Supplier<GossipListener> listener, Runnable onRetry) {
    this.loop = loop;
    this.start = start;
    this.listener = listener;
    this.onRetry = onRetry;
  }

  /** The member for this set of Engines, a new one if it had to move; empty while its port is in use. */
  Optional<Gossip> memberFor(Engines engines) {
    if (besideEngine != engines.hasLocalEngine()) {
      end();
      besideEngine = !besideEngine;
    }
    if (member.isEmpty() && !waiting) {
      begin();
    }
    return member;
  }

  private void begin() {
    try {
      member = Optional.of(start.start(besideEngine, listener.get()));
    } catch (IOException taken) {
      log.warn("this node cannot announce network endpoints to Docker Engines: {}", taken.getMessage());
      waiting = true;
      loop.schedule(RETRY_INTERVAL, () -> {
        waiting = false;
        onRetry.run();
      });
    }
  }

  /** Takes half a second, in which the other members are informed. */
  void end() {
    member.ifPresent(Gossip::close);
    member = Optional.empty();
  }
}
