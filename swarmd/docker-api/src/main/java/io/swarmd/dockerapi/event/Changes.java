package io.swarmd.dockerapi.event;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The attributes of an object that changed.
 *
 * @param changedValues old and new values by name, with the suffixes {@code .old} and {@code .new}
 */
record Changes<T>(T before, T after, Map<String, String> changedValues) {

  Changes(T before, T after) {
    this(before, after, new TreeMap<>());
  }

  void addIfChanged(String what, Function<T, String> value) {
    String old = value.apply(before);
    String now = value.apply(after);
    if (!old.equals(now)) {
      if (!old.isEmpty()) {
        changedValues.put(what + ".old", old);
      }
      if (!now.isEmpty()) {
        changedValues.put(what + ".new", now);
      }
    }
  }

  static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
