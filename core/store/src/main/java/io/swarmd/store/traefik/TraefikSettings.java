package io.swarmd.store.traefik;

import io.swarmd.model.text.VisibleText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Traefik labels below a prefix. Their names are in lower case, as Traefik ignores case. Pure.
 *
 * @param prefix empty, or with a dot at its end
 * @param values by the rest of the name
 */
record TraefikSettings(String prefix, SortedMap<String, String> values) {

  static TraefikSettings of(Map<String, String> labels) {
    SortedMap<String, String> values = new TreeMap<>();
    labels.forEach((name, value) -> values.put(name.toLowerCase(Locale.ROOT), value.strip()));
    return new TraefikSettings("", values).below("traefik");
  }

  TraefikSettings below(String name) {
    SortedMap<String, String> inner = new TreeMap<>();
    // The slash is the character after the dot.
    values.subMap(name + ".", name + "/").forEach((key, value) -> inner.put(key.substring(name.length() + 1), value));
    return new TraefikSettings(prefix + name + ".", inner);
  }

  /** The distinct first parts of the keys. */
  List<String> names() {
    return values.keySet().stream().map(key -> key.split("\\.", 2)[0]).distinct().toList();
  }

  String text(String key) {
    return values.getOrDefault(key, "");
  }

  boolean isOn(String key) {
    return List.of("true", "t", "1").contains(text(key).toLowerCase(Locale.ROOT));
  }

  List<String> items(String key) {
    return Stream.of(text(key).split(",", -1)).map(String::strip).filter(item -> !item.isEmpty()).toList();
  }

  /** The items of a list of names, without Traefik's providers for containers. */
  List<String> references(String key) {
    return items(key).stream().map(item -> item.toLowerCase(Locale.ROOT).replaceFirst("@(docker|swarm)$", "")).toList();
  }

  /** The full names of the labels whose keys do not match the regular expression. */
  List<String> labelsOtherThan(String keys) {
    return values.keySet().stream().filter(Pattern.compile(keys).asMatchPredicate().negate()).map(prefix::concat).toList();
  }

  void requireOnly(String keys) {
    List<String> others = labelsOtherThan(keys);
    if (!others.isEmpty()) {
      throw unsupported("the label " + others.getFirst());
    }
  }

  static IllegalArgumentException unsupported(String what) {
    return new IllegalArgumentException(VisibleText.value(what) + " is not supported");
  }

  static String ignored(String label) {
    return "the label " + VisibleText.value(label) + " is not supported and is ignored";
  }
}
