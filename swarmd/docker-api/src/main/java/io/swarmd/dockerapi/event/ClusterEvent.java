package io.swarmd.dockerapi.event;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A change of one object, as {@code docker events} shows it.
 *
 * @param type such as service
 * @param action create, update or remove
 * @param attributes the name, and changed values with the suffixes {@code .old} and {@code .new}
 * @param labels of the object; filters use them, but events do not show them
 * @param nanos since 1970
 */
record ClusterEvent(String type, String action, String id, Map<String, String> attributes, Map<String, String> labels,
    long nanos) {

  private static final long NANOS = 1_000_000_000L;
  private static final int ENTRY_OVERHEAD_BYTES = 100;

  static long nanos(Instant moment) {
    return moment.getEpochSecond() * NANOS + moment.getNano();
  }

  String name() {
    return attributes.getOrDefault("name", "");
  }

  /** Estimates the memory of its attributes and labels. */
  long bytes() {
    return Stream.concat(attributes.entrySet().stream(), labels.entrySet().stream())
        .mapToLong(entry -> (long) ENTRY_OVERHEAD_BYTES + entry.getKey().length() + entry.getValue().length()).sum();
  }

  ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("Type", type).put("Action", action);
    ObjectNode attributes = json.putObject("Actor").put("ID", id).putObject("Attributes");
    this.attributes.forEach(attributes::put);
    return json.put("scope", "swarm").put("time", nanos / NANOS).put("timeNano", nanos);
  }
}
