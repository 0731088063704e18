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
  record Journey(String nodeId, String imageDigest) {}

  private final int most;
  /** How many parts of each image are in flight. */
  private final Map<Journey, Integer> going = new HashMap<>();
  private final Map<Journey, Queue<Runnable>> waiting = new LinkedHashMap<>();

  RelayLimiter(int most) {
    this.most = most;
  }

  /** Starts a part now or when it is its turn. Each started part has to {@link #leave}. */
  void enter(Journey journey, Runnable start) {
    synchronized (this) {
      if (!going.containsKey(journey) && going.size() >= most) {
        waiting.computeIfAbsent(journey, first -> new ArrayDeque<>()).add(start);
        return;
      }
      going.merge(journey, 1, Integer::sum);
    }
    start.run();
  }

  void leave(Journey journey) {
    Queue<Runnable> next;
    synchronized (this) {
      if (going.merge(journey, -1, Integer::sum) > 0) {
        return;
      }
      going.remove(journey);
      if (waiting.isEmpty()) {
        return;
      }
      Journey first = waiting.keySet().iterator().next();
      next = waiting.remove(first);
      going.put(first, next.size());
    }
    next.forEach(Runnable::run);
  }
}
