package io.swarmd.history.event;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.model.history.EventType;
import java.util.ArrayList;
import java.util.List;

/** Describes joins, drains and changes of role. Outages come from {@link StatusEvents}. Pure. */
final class NodeEvents {

  private NodeEvents() {}

  static List<StoredEvent.Builder> updated(Node before, Node after) {
    List<StoredEvent.Builder> events = new ArrayList<>();
    boolean isManager = after.getSpec().getDesiredRole() == NodeRole.MANAGER;
    // A node has no name before its first session.
    if (before.getDescription().getHostname().isEmpty() && !after.getDescription().getHostname().isEmpty()) {
      events.add(event(after, Level.OK, isManager ? "joined as a manager" : "joined as a worker"));
    }
    if (before.getSpec().getDesiredRole() != after.getSpec().getDesiredRole()) {
      events.add(event(after, Level.PROGRESS, isManager ? "promoted to manager" : "demoted to worker"));
    }
    if (before.getSpec().getAvailability() != after.getSpec().getAvailability()) {
      events.add(event(after, Level.PROGRESS, switch (after.getSpec().getAvailability()) {
        case DRAIN -> "drained";
        case PAUSE -> "paused";
        case ACTIVE, UNRECOGNIZED -> "activated";
      }));
    }
    return events;
  }

  static StoredEvent.Builder removed(Node node) {
    return event(node, Level.PROGRESS, "removed from the swarm");
  }

  private static StoredEvent.Builder event(Node node, Level level, String text) {
    return EventSubject.node(node).event(EventType.NODE, level, text);
  }
}
