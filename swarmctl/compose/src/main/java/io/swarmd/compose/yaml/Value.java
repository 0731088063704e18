package io.swarmd.compose.yaml;

import io.swarmd.compose.problem.Place;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/** A value of a YAML file. Its position is that of the key, if there is one. */
public sealed interface Value {

  Place place();

  /** @param content a {@link String}, {@link Number}, {@link Boolean} or {@link Date}; null for nothing */
  record Scalar(Object content, Place place) implements Value {}

  record Items(List<Value> items, Place place) implements Value {
    public Items {
      items = Collections.unmodifiableList(items);
    }
  }

  record Fields(SequencedMap<String, Value> fields, Place place) implements Value {
    public Fields {
      fields = Collections.unmodifiableSequencedMap(fields);
    }

    /** Null where there is none. */
    public Value get(String name) {
      return fields.get(name);
    }

    public Fields with(String name, Value value) {
      SequencedMap<String, Value> changed = new LinkedHashMap<>(fields);
      changed.put(name, value);
      return new Fields(changed, place);
    }

    public Fields without(String name) {
      SequencedMap<String, Value> changed = new LinkedHashMap<>(fields);
      changed.remove(name);
      return new Fields(changed, place);
    }
  }

  /** {@code !reset}: removes the value from earlier files. */
  record Reset(Place place) implements Value {}

  /** {@code !override}: replaces the value from earlier files instead of merging. */
  record Replacement(Value by) implements Value {
    @Override
    public Place place() {
      return by.place();
    }
  }

  /** YAML reads {@code 2024-01-02} as a date, which no attribute takes. */
  record Date(String text) {
    @Override
    public String toString() {
      return text;
    }
  }

  static Scalar text(String text, Place place) {
    return new Scalar(text, place);
  }

  /** Converts a scalar to a string as Compose does: 1.10 becomes 1.1, and 0777 becomes 511. */
  static String text(Object content) {
    return content instanceof Double number ? PlainScalar.text(number) : String.valueOf(content);
  }

  /** Removes {@code !reset} and {@code !override}, which apply to earlier files. Null if nothing is left. */
  static Value unmarked(Value value) {
    return switch (value) {
      case null -> null;
      case Scalar scalar -> scalar;
      case Reset _ -> null;
      case Replacement(Value by) -> unmarked(by);
      case Items(List<Value> items, Place place) ->
          new Items(items.stream().map(Value::unmarked).filter(Objects::nonNull).toList(), place);
      case Fields(SequencedMap<String, Value> fields, Place place) -> {
        SequencedMap<String, Value> left = new LinkedHashMap<>();
        fields.forEach((name, field) -> {
          Value unmarked = unmarked(field);
          if (unmarked != null) {
            left.put(name, unmarked);
          }
        });
        yield new Fields(left, place);
      }
    };
  }

  /** Converts to maps, lists, strings, numbers and booleans, without positions. */
  static Object plain(Value value) {
    return switch (value) {
      case null -> null;
      case Scalar(Object content, Place _) -> content instanceof Date ? content.toString() : content;
      case Items(List<Value> items, Place _) -> {
        List<Object> list = new ArrayList<>(items.size());
        items.forEach(item -> list.add(plain(item)));
        yield Collections.unmodifiableList(list);
      }
      case Fields(SequencedMap<String, Value> fields, Place _) -> {
        Map<String, Object> map = new LinkedHashMap<>();
        fields.forEach((name, field) -> map.put(name, plain(field)));
        yield Collections.unmodifiableMap(map);
      }
      case Reset _ -> null;
      case Replacement(Value by) -> plain(by);
    };
  }
}
