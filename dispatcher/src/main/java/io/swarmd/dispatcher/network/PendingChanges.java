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
  private final Set<String> topicsChanged = new LinkedHashSet<>();

  /** @param urgent whether other nodes may still send packets to a task that has ended, or know no task of a service */
  void changed(Topic topic, boolean urgent) {
    changed.merge(topic, urgent, Boolean::logicalOr);
  }

  /** Records that the node needs other topics than before. */
  void topicsChanged(String nodeId) {
    topicsChanged.add(nodeId);
  }

  /** Notifies the streams that have something to send, and returns them. */
  Set<NodeStream> notifyStreams(Function<String, Optional<NodeStream>> streamOf) {
    Set<NodeStream> concerned = new LinkedHashSet<>();
    changed.forEach((topic, urgent) -> topic.followers().forEach(stream -> {
      stream.markBehind(urgent);
      concerned.add(stream);
    }));
    topicsChanged.forEach(nodeId -> streamOf.apply(nodeId).ifPresent(stream -> {
      stream.markBehind(false);
      concerned.add(stream);
    }));
    changed.clear();
    topicsChanged.clear();
    return concerned;
  }
}
