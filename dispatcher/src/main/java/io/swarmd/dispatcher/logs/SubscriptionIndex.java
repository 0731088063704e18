package io.swarmd.dispatcher.logs;

import io.swarmd.store.ordered.Multimaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The open subscriptions by id, and by the services, tasks and nodes that they select. Runs on the broker's loop. */
final class SubscriptionIndex {

  private final Map<String, LogSubscription> byId = new HashMap<>();
  /** By id of the selected object. Ids are unique across all kinds. */
  private final Map<String, Set<LogSubscription>> byObject = new HashMap<>();

  void add(LogSubscription subscription) {
    byId.put(subscription.id(), subscription);
    subscription.selection().named().forEach(name -> link(name, subscription));
    subscription.nodes().forEach(node -> link(node, subscription));
  }

  void link(String object, LogSubscription subscription) {
    byObject.computeIfAbsent(object, name -> new LinkedHashSet<>()).add(subscription);
  }

  void remove(LogSubscription subscription) {
    byId.remove(subscription.id());
    subscription.selection().named().forEach(name -> Multimaps.remove(byObject, name, subscription));
    subscription.nodes().forEach(node -> Multimaps.remove(byObject, node, subscription));
  }

  Optional<LogSubscription> find(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** The subscriptions that select an object. This is a copy, because the caller may end some of them. */
  List<LogSubscription> in(String object) {
    return List.copyOf(byObject.getOrDefault(object, Set.of()));
  }

  List<LogSubscription> all() {
    return new ArrayList<>(byId.values());
  }

  int size() {
    return byId.size();
  }
}
