package io.swarmd.dispatcher.image;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Limits how many images this manager relays at once, so that its Raft log is not delayed. The blobs of one image are relayed
 * together, as Engines read them in parallel. Thread-safe.
 */
final class RelayLimiter {

  /** One image being relayed to one node. */
  record Delivery(String nodeId, String imageDigest) {}

  private final int maxImages;
  /** How many parts of each image are in flight. */
  private final Map<Delivery, Integer> inFlight = new HashMap<>();
  private final Map<Delivery, Queue<Runnable>> waiting = new LinkedHashMap<>();

  RelayLimiter(int maxImages) {
    this.maxImages = maxImages;
  }

  /** Starts a part now or when it is its turn. Each started part has to {@link #leave}. */
  void enter(Delivery delivery, Runnable start) {
    synchronized (this) {
      if (!inFlight.containsKey(delivery) && inFlight.size() >= maxImages) {
        waiting.computeIfAbsent(delivery, first -> new ArrayDeque<>()).add(start);
        return;
      }
      inFlight.merge(delivery, 1, Integer::sum);
    }
    start.run();
  }

  void leave(Delivery delivery) {
    Queue<Runnable> next;
    synchronized (this) {
      if (inFlight.merge(delivery, -1, Integer::sum) > 0) {
        return;
      }
      inFlight.remove(delivery);
      if (waiting.isEmpty()) {
        return;
      }
      Delivery first = waiting.keySet().iterator().next();
      next = waiting.remove(first);
      inFlight.put(first, next.size());
    }
    next.forEach(Runnable::run);
  }
}
