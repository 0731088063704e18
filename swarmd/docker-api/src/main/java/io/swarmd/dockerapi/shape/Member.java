package io.swarmd.dockerapi.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import java.util.Iterator;
import java.util.Optional;

/** Writes and reads one member of a JSON object, or a few that belong together. */
public interface Member {

  void write(Message message, ObjectNode json);

  /**
   * Replaces the message's fields by the values in the object, except for fields that the client's version does not have.
   *
   * @param place the location, for error messages
   * @throws BodyFault when a value is malformed
   */
  void read(JsonNode json, Message.Builder builder, String place);

  /** Like the method above, with the client's version; members that depend on it implement {@link Located}. */
  default void read(JsonNode json, Message.Builder builder, FieldLocation place) {
    read(json, builder, place.toString());
  }

  /** Finds a member by name, preferably in the same case, else in any; null counts as missing. */
  static Optional<JsonNode> find(JsonNode json, String name) {
    JsonNode exact = json.get(name);
    if (exact == null) {
      for (Iterator<String> names = json.fieldNames(); exact == null && names.hasNext(); ) {
        String other = names.next();
        exact = other.equalsIgnoreCase(name) ? json.get(other) : null;
      }
    }
    return Optional.ofNullable(exact).filter(value -> !value.isNull());
  }

  /** A member that gets the location with the client's version. */
  interface Located extends Member {

    @Override
    void read(JsonNode json, Message.Builder builder, FieldLocation place);

    @Override
    default void read(JsonNode json, Message.Builder builder, String place) {
      read(json, builder, FieldLocation.of(place));
    }
  }
}
