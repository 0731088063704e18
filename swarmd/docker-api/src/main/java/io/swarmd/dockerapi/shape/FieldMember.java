package io.swarmd.dockerapi.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A member for one field: a single value, a list or a map. */
record FieldMember(String name, FieldDescriptor field, Values values, Presence presence) implements Member.Located {

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  @Override
  public void write(Message message, ObjectNode json) {
    if (presence != Presence.ALWAYS && !isSet(message)) {
      if (presence == Presence.NULL_WHEN_UNSET) {
        json.putNull(name);
      }
      return;
    }
    json.set(name, field.isMapField() ? named(message) : field.isRepeated() ? list(message)
        : values.write(message.getField(field)));
  }

  private boolean isSet(MessageOrBuilder message) {
    if (field.isRepeated()) {
      return message.getRepeatedFieldCount(field) > 0;
    }
    return field.hasPresence() ? message.hasField(field) : !message.getField(field).equals(field.getDefaultValue());
  }

  private JsonNode list(Message message) {
    ArrayNode list = NODES.arrayNode();
    ((List<?>) message.getField(field)).forEach(value -> list.add(values.write(value)));
    return list;
  }

  /** Writes a map sorted by key, as Go does. */
  private JsonNode named(Message message) {
    Map<String, JsonNode> sorted = new TreeMap<>();
    ((List<?>) message.getField(field)).forEach(entry -> sorted.put((String) part((Message) entry, "key"),
        values.write(part((Message) entry, "value"))));
    return NODES.objectNode().setAll(sorted);
  }

  private static Object part(Message entry, String name) {
    return entry.getField(entry.getDescriptorForType().findFieldByName(name));
  }

  @Override
  public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
    FieldLocation here = place.member(name);
    Optional<Object> stored = isSet(builder) ? Optional.of(builder.getField(field)) : Optional.empty();
    Optional<JsonNode> sent = Member.find(json, name);
    builder.clearField(field);
    if (field.isMapField()) {
      sent.ifPresent(object -> readNamed(object, builder, here));
    } else if (field.isRepeated()) {
      sent.ifPresent(list -> readList(list, (List<?>) stored.orElse(List.of()), builder, here));
    } else {
      sent.map(value -> stored.map(was -> values.onto(was, value, here)).orElseGet(() -> values.read(value, here)))
          .or(() -> values.whenAbsent(stored, here))
          .filter(value -> stored.isPresent() || !isShownWhenUnset(value))
          .ifPresent(value -> builder.setField(field, value));
    }
  }

  /** Whether the value is an empty object that was sent back because clients always get one. */
  private boolean isShownWhenUnset(Object value) {
    return presence == Presence.ALWAYS && value instanceof Message message
        && message.equals(message.getDefaultInstanceForType());
  }

  private void readList(JsonNode list, List<?> stored, Message.Builder builder, FieldLocation here) {
    if (!list.isArray()) {
      throw BodyFault.malformed(here + " must be a list");
    }
    StoredElements elements = new StoredElements(values, stored);
    for (int index = 0; index < list.size(); index++) {
      FieldLocation element = here.element(index);
      if (list.get(index).isNull()) {
        throw BodyFault.malformed(element + " must not be null");
      }
      builder.addRepeatedField(field, elements.read(list.get(index), element));
    }
  }

  private void readNamed(JsonNode object, Message.Builder builder, FieldLocation here) {
    if (!object.isObject()) {
      throw BodyFault.malformed(here + " must be an object");
    }
    object.properties().forEach(property -> {
      Message.Builder entry = builder.newBuilderForField(field);
      entry.setField(entry.getDescriptorForType().findFieldByName("key"), property.getKey());
      entry.setField(entry.getDescriptorForType().findFieldByName("value"),
          property.getValue().isNull() ? "" : values.read(property.getValue(), here.member(property.getKey())));
      builder.addRepeatedField(field, entry.build());
    });
  }

  /** The stored elements of a list that a client sends again. Each can be matched once. */
  static final class StoredElements {

    private final Values values;
    private final List<Object> left;

    StoredElements(Values values, List<?> stored) {
      this.values = values;
      this.left = new ArrayList<>(stored);
    }

    /** Reads an element, and keeps those fields of the stored one that the client's version does not have. */
    Object read(JsonNode sent, FieldLocation place) {
      Optional<Object> was = left.stream().filter(element -> values.isSame(element, sent)).findFirst();
      was.ifPresent(left::remove);
      return was.map(element -> values.onto(element, sent, place)).orElseGet(() -> values.read(sent, place));
    }
  }
}
