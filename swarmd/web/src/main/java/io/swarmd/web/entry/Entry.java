package io.swarmd.web.entry;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ProtocolMessageEnum;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Annotations;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.VisibleText;
import java.util.Locale;
import java.util.Map;

/**
 * Builds one JSON object. Empty texts and zeros are left out. Invisible characters are escaped, as they could make one text look
 * like another.
 */
public final class Entry {

  private final ObjectNode json = JsonNodeFactory.instance.objectNode();

  /** Starts an entry with the object's name and its stack. */
  static Entry of(Annotations annotations) {
    return new Entry().text("name", annotations.getName())
        .text("stack", Stack.of(annotations));
  }

  public Entry text(String member, String text) {
    if (!text.isEmpty()) {
      json.put(member, VisibleText.message(text));
    }
    return this;
  }

  public Entry number(String member, long number) {
    if (number != 0) {
      json.put(member, number);
    }
    return this;
  }

  /** Adds an enum value as a lower-case word, such as {@code rollback-paused}. */
  public Entry word(String member, ProtocolMessageEnum value) {
    return text(member, ((Enum<?>) value).name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  public Entry flag(String member, boolean flag) {
    if (flag) {
      json.put(member, true);
    }
    return this;
  }

  /** Adds a time in seconds since 1970. */
  public Entry time(String member, Timestamp time) {
    return number(member, time.getSeconds());
  }

  public Entry texts(String member, Iterable<String> texts) {
    texts.forEach(text -> json.withArrayProperty(member).add(VisibleText.message(text)));
    return this;
  }

  Entry pairs(String member, Map<String, String> pairs) {
    pairs.forEach((name, value) -> json.withObjectProperty(member).put(VisibleText.message(name), VisibleText.message(value)));
    return this;
  }

  public ObjectNode json() {
    return json;
  }

  @Override
  public String toString() {
    return json.toString();
  }
}
