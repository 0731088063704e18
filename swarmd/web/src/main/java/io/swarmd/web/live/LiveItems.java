package io.swarmd.web.live;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that browsers see: a piece of JSON per item, and the items that changed since the last message. Writing the same
 * JSON again is no change. Not thread-safe.
 */
final class LiveItems {

  /** Groups of items; the messages contain these names in lower case. */
  enum Kind { SWARM, NODES, SERVICES, TASKS, NETWORKS, SECRETS, CONFIGS, VOLUMES, EVENTS, PROBLEMS, STATUSES }

  private static final String REMOVED = "null";

  private final Map<Kind, Map<String, String>> all = new EnumMap<>(Kind.class);
  private final Map<Kind, Map<String, String>> changed = new EnumMap<>(Kind.class);

  LiveItems() {
    for (Kind kind : Kind.values()) {
      all.put(kind, new HashMap<>());
    }
  }

  void put(Kind kind, String id, String json) {
    if (!json.equals(all.get(kind).put(id, json))) {
      changed.computeIfAbsent(kind, first -> new LinkedHashMap<>()).put(id, json);
    }
  }

  void remove(Kind kind, String id) {
    if (all.get(kind).remove(id) != null) {
      changed.computeIfAbsent(kind, first -> new LinkedHashMap<>()).put(id, REMOVED);
    }
  }

  /** Replaces all items of a kind. */
  void replace(Kind kind, Map<String, String> items) {
    List.copyOf(all.get(kind).keySet()).stream().filter(id -> !items.containsKey(id)).forEach(id -> remove(kind, id));
    items.forEach((id, json) -> put(kind, id, json));
  }

  boolean isChanged() {
    return !changed.isEmpty();
  }

  /** Returns all changes since the last call, with null for removed items; empty when nothing changed. */
  Optional<String> takeChanges() {
    if (changed.isEmpty()) {
      return Optional.empty();
    }
    String message = json(changed);
    changed.clear();
    return Optional.of(message);
  }

  /** Returns all items. */
  String snapshot() {
    return json(all);
  }

  /** Ids need no escaping: managers or this module generate them from letters, digits and spaces. */
  private static String json(Map<Kind, Map<String, String>> items) {
    StringBuilder json = new StringBuilder("{");
    items.forEach((kind, entries) -> {
      json.append(json.length() > 1 ? "," : "").append('"').append(kind.name().toLowerCase(Locale.ROOT)).append("\":{");
      int begin = json.length();
      entries.forEach((id, entry) ->
          json.append(json.length() > begin ? ",\"" : "\"").append(id).append("\":").append(entry));
      json.append('}');
    });
    return json.append('}').toString();
  }
}
