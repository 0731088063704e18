package io.swarmd.swarmd.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.model.text.VisibleText;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * One entry of the audit log.
 *
 * @param version of the store, after the transaction
 * @param fields all of the entry; not changed once the line is handed on
 */
record Line(Instant at, long version, ObjectNode fields) {

  static final String GAP = "gap";
  static final String REFUSED = "refused";

  private static final ObjectMapper JSON = new ObjectMapper();

  static Line begin(Instant at, long version) {
    return new Line(at, version, JSON.createObjectNode().put("at", at.toString()).put("version", version));
  }

  /** Says that this manager may lack entries of the versions from first to last. */
  static Line gap(Instant at, long first, long last, String reason) {
    return begin(at, last).with("action", GAP)
        .with("detail", "this manager may lack entries of versions " + first + " to " + last + ": " + reason);
  }

  /** Empty for a damaged line. */
  static Optional<Line> parse(String json) {
    try {
      return JSON.readTree(json) instanceof ObjectNode fields
          ? Optional.of(new Line(Instant.parse(fields.path("at").asText()), fields.path("version").asLong(), fields))
          : Optional.empty();
    } catch (JsonProcessingException | DateTimeParseException damaged) {
      return Optional.empty();
    }
  }

  /** Adds a field, unless it is empty. */
  Line with(String name, String value) {
    if (!value.isEmpty()) {
      fields.put(name, value);
    }
    return this;
  }

  /** Empty if it has no such field. */
  String get(String name) {
    return fields.path(name).asText();
  }

  boolean isGap() {
    return get("action").equals(GAP);
  }

  /** Contains no line breaks or terminal control characters. */
  String json() {
    return VisibleText.value(fields.toString());
  }

  /** The human-readable form, without the time. */
  String text() {
    StringJoiner words = new StringJoiner(" ");
    boolean event = get("action").equals(REFUSED) || get("kind").isEmpty();
    for (String word : new String[] {get("user"), get("from").isEmpty() ? get("by") : get("from"), get("action"),
        event ? get("call") : "", get("kind"), get("name")}) {
      if (!word.isEmpty()) {
        words.add(word);
      }
    }
    StringJoiner details = new StringJoiner("; ", "  ", "").setEmptyValue("");
    fields.path("changed").properties().forEach(field -> details.add(field.getKey() + " " + change(field.getValue())));
    if (fields.has("more")) {
      details.add("and " + get("more") + " more");
    }
    if (fields.has("count")) {
      details.add(get("count") + " more, only counted");
    }
    if (fields.has("detail")) {
      details.add(get("detail"));
    }
    return VisibleText.value(words.toString() + details);
  }

  private static String change(JsonNode change) {
    if (!change.isArray()) {
      return change.asText();
    }
    String before = change.path(0).asText();
    String after = change.path(1).asText();
    return before.isEmpty() ? after : before + " -> " + (after.isEmpty() ? "none" : after);
  }
}
