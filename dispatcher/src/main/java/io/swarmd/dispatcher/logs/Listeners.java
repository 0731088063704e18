package io.swarmd.dispatcher.logs;

import io.swarmd.api.SubscriptionMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The open subscription streams of each node. A node counts as connected while it has one. A reconnecting node has two for a
 * while, and the end of the older one changes nothing (dispatch sheet, 7). Runs on the broker's loop.
 */
final class Listeners {

  private final int maxPerNode;
  private final Map<String, List<Listener>> byNode = new HashMap<>();

  Listeners(int maxPerNode) {
    this.maxPerNode = maxPerNode;
  }

  boolean isConnected(String nodeId) {
    return byNode.containsKey(nodeId);
  }

  /** Adds a stream, and ends the oldest if there are too many. */
  void add(String nodeId, Listener listener) {
    List<Listener> streams = byNode.computeIfAbsent(nodeId, id -> new ArrayList<>());
    streams.add(listener);
    if (streams.size() > maxPerNode) {
      streams.removeFirst().end();
    }
  }

  /** Removes a stream. Returns whether it was the node's last. */
  boolean remove(String nodeId, Listener listener) {
    List<Listener> streams = byNode.get(nodeId);
    if (streams == null || !streams.remove(listener) || !streams.isEmpty()) {
      return false;
    }
    byNode.remove(nodeId);
    return true;
  }

  void send(String nodeId, SubscriptionMessage message) {
    byNode.getOrDefault(nodeId, List.of()).forEach(listener -> listener.send(message));
  }

  void endAll() {
    byNode.values().forEach(streams -> streams.forEach(Listener::end));
    byNode.clear();
  }
}
