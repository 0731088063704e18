package io.swarmd.swarmctl.text;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Parses and formats names with values, such as labels and options. Output is sorted by name. */
public final class Pairs {

  private Pairs() {}

  /** Formats them in one line, {@code a=1 b=2}. */
  public static String line(Map<String, String> pairs) {
    return sorted(pairs).entrySet().stream().map(pair -> pair.getKey() + "=" + pair.getValue())
        .collect(Collectors.joining(" "));
  }

  public static Map<String, String> sorted(Map<String, String> pairs) {
    return new TreeMap<>(pairs);
  }

  /** Accepts a key without a value, like docker; the value is then empty. */
  public static Map.Entry<String, String> lenient(String text) {
    return text.indexOf('=') < 0 ? Map.entry(text, "") : strict(text);
  }

  /** Parses each text as {@link #lenient} does; the last value of a name wins. */
  public static Map<String, String> parse(List<String> texts) {
    return map(texts.stream().map(Pairs::lenient).toList());
  }

  /** @throws IllegalArgumentException without a value */
  public static Map.Entry<String, String> strict(String text) {
    int equals = text.indexOf('=');
    if (equals < 0) {
      throw new IllegalArgumentException("invalid field '" + text + "' must be a key=value pair");
    }
    return Map.entry(text.substring(0, equals), text.substring(equals + 1));
  }

  /** Returns a map with the last value of each key. */
  public static Map<String, String> map(List<Map.Entry<String, String>> pairs) {
    Map<String, String> map = new LinkedHashMap<>();
    pairs.forEach(pair -> map.put(pair.getKey(), pair.getValue()));
    return map;
  }
}
