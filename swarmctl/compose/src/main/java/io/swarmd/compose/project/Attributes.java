package io.swarmd.compose.project;

import io.swarmd.compose.form.ByteSize;
import io.swarmd.compose.form.FileMode;
import io.swarmd.compose.form.Timespan;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Reads the attributes of an object in long form, whose types are already validated. */
record Attributes(Fields fields) {

  private static final Attributes NONE = new Attributes(new Fields(new LinkedHashMap<>(), null));

  private <T> Optional<T> scalar(String name, Class<T> type) {
    return fields.get(name) instanceof Scalar scalar ? Optional.ofNullable(type.cast(scalar.content())) : Optional.empty();
  }

  Optional<String> text(String name) {
    return scalar(name, String.class);
  }

  boolean flag(String name) {
    return optionalFlag(name).orElse(false);
  }

  /** For attributes where false differs from unset. */
  Optional<Boolean> optionalFlag(String name) {
    return scalar(name, Boolean.class);
  }

  Optional<Long> number(String name) {
    return scalar(name, Long.class);
  }

  Optional<Double> decimal(String name) {
    return scalar(name, Double.class);
  }

  Optional<Long> bytes(String name) {
    return scalar(name, ByteSize.class).map(ByteSize::bytes);
  }

  Optional<Integer> mode(String name) {
    return scalar(name, FileMode.class).map(FileMode::bits);
  }

  Optional<Duration> duration(String name) {
    return scalar(name, Timespan.class).map(Timespan::duration);
  }

  List<String> texts(String name) {
    return command(name).orElse(List.of());
  }

  /** For lists where empty differs from unset. */
  Optional<List<String>> command(String name) {
    return fields.get(name) instanceof Items list
        ? Optional.of(list.items().stream().map(item -> (String) Value.plain(item)).toList()) : Optional.empty();
  }

  /** Omits keys that have no value. */
  Map<String, String> map(String name) {
    Map<String, String> map = new LinkedHashMap<>();
    if (fields.get(name) instanceof Fields given) {
      given.fields().forEach((key, value) -> {
        if (Value.plain(value) instanceof String text) {
          map.put(key, text);
        }
      });
    }
    return Collections.unmodifiableMap(map);
  }

  /** Keeps keys that have no value. */
  Map<String, Optional<String>> variables(String name) {
    Attributes values = nested(name);
    return named(name, (variable, _) -> values.text(variable));
  }

  /** Returns a nested object; an empty one if it is absent. */
  Attributes nested(String name) {
    return fields.get(name) instanceof Fields given ? new Attributes(given) : NONE;
  }

  <T> Optional<T> object(String name, Function<Attributes, T> read) {
    return fields.get(name) instanceof Fields given ? Optional.of(read.apply(new Attributes(given))) : Optional.empty();
  }

  <T> List<T> objects(String name, Function<Attributes, T> read) {
    List<T> objects = new ArrayList<>();
    if (fields.get(name) instanceof Items list) {
      list.items().forEach(item -> objects.add(read.apply(new Attributes((Fields) item))));
    }
    return Collections.unmodifiableList(objects);
  }

  <T> SequencedMap<String, T> named(String name, BiFunction<String, Attributes, T> read) {
    SequencedMap<String, T> objects = new LinkedHashMap<>();
    if (fields.get(name) instanceof Fields given) {
      given.fields().forEach((key, value) ->
          objects.put(key, read.apply(key, value instanceof Fields object ? new Attributes(object) : NONE)));
    }
    return Collections.unmodifiableSequencedMap(objects);
  }

  /** The extension attributes, which begin with {@code x-}: maps, lists, strings, numbers and booleans. */
  Map<String, Object> extensions() {
    Map<String, Object> own = new LinkedHashMap<>();
    fields.fields().forEach((name, value) -> {
      if (name.startsWith("x-")) {
        own.put(name, Value.plain(value));
      }
    });
    return Collections.unmodifiableMap(own);
  }
}
