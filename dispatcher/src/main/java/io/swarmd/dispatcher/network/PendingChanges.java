package io.swarmd.dispatcher.network;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Collects changed topics and nodes until the streams are notified. */
final class PendingChanges {

  /** The changed topics, and whether the change is urgent. */
  private final Map<Topic, Boolean> changed = new LinkedHashMap<>();
  /** The nodes with a change of their own, and whether it is urgent. */
  private final Map<String, Boolean> nodes = new LinkedHashMap<>();

  /** @param urgent whether other nodes may still send packets to a task that has ended, or know no task of a service */
  void changed(Topic topic, boolean urgent) {
    changed.merge(topic, urgent, Boolean::logicalOr);
  }

  /** Records that the node needs other topics than before. */
  void topicsChanged(String nodeId) {
    nodes.putIfAbsent(nodeId, false);
  }

  /** Records that the changes are urgent for this node, whatever they are for the others. */
  void urgentFor(String nodeId) {
    nodes.put(nodeId, true);
  }

  /** Notifies the streams that have something to send, and returns them. */
  Set<NodeStream> notifyStreams(Function<String, Optional<NodeStream>> streamOf) {
    Set<NodeStream> concerned = new LinkedHashSet<>();
    changed.forEach((topic, urgent) -> topic.followers().forEach(stream -> {
      stream.markBehind(urgent);
      concerned.add(stream);
    }));
    nodes.forEach((nodeId, urgent) -> streamOf.apply(nodeId).ifPresent(stream -> {
      stream.markBehind(urgent);
      concerned.add(stream);
    }));
    changed.keySet().forEach(Topic::forgetReadRemovals);
    changed.clear();
    nodes.clear();
    return concerned;
  }
}
