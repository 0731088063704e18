package io.swarmd.web.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.text.PastedText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the fields of a request's body. Errors name the field, and never repeat a value. */
record Fields(JsonNode body) {

  boolean has(String name) {
    return body.hasNonNull(name);
  }

  String text(String name) {
    return optionalText(name).filter(text -> !text.isEmpty()).orElseThrow(() -> expected(name, "a text that is not empty"));
  }

  Optional<String> optionalText(String name) {
    return has(name) ? Optional.of(PastedText.trimmed(textOf(name, body.get(name)))) : Optional.empty();
  }

  long number(String name, long min, long max) {
    JsonNode value = body.path(name);
    if (!value.isIntegralNumber() || !value.canConvertToLong() || value.longValue() < min || value.longValue() > max) {
      throw expected(name, "a whole number from " + min + (max == Long.MAX_VALUE ? "" : " to " + max));
    }
    return value.longValue();
  }

  boolean flag(String name) {
    if (has(name) && !body.get(name).isBoolean()) {
      throw expected(name, "true or false");
    }
    return body.path(name).booleanValue();
  }

  List<String> texts(String name) {
    if (has(name) && !body.get(name).isArray()) {
      throw expected(name, "a list");
    }
    return body.path(name).valueStream().map(value -> textOf(name, value)).toList();
  }

  Map<String, String> pairs(String name) {
    if (has(name) && !body.get(name).isObject()) {
      throw expected(name, "an object");
    }
    Map<String, String> pairs = new LinkedHashMap<>();
    body.path(name).forEachEntry((key, value) -> pairs.put(key, textOf(name, value)));
    return pairs;
  }

  private static String textOf(String name, JsonNode value) {
    if (!value.isTextual() || value.asText().contains("\0")) {
      throw expected(name, "a text without NUL characters");
    }
    return value.asText();
  }

  static Failure expected(String name, String what) {
    return Failure.invalid(name + ": " + what + " is expected");
  }
}
