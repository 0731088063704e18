package io.swarmd.interop.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Parses and merges JSON. */
final class Json {

  static final JsonMapper MAPPER = new JsonMapper();

  private Json() {}

  static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  /** Adds the fields of one object to another, at every depth. Lists are replaced. */
  static void merge(ObjectNode into, JsonNode fields) {
    fields.properties().forEach(field -> {
      if (into.get(field.getKey()) instanceof ObjectNode present && field.getValue().isObject()) {
        merge(present, field.getValue());
      } else {
        into.set(field.getKey(), field.getValue());
      }
    });
  }
}
