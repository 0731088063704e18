package io.swarmd.compose.variables;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Names and their values. */
public record Variables(Map<String, String> values) {

  public Variables {
    values = Collections.unmodifiableMap(values);
  }

  /** Null where it is not set. */
  public String get(String name) {
    return values.get(name);
  }

  /** Returns these variables, with the others as defaults. */
  public Variables or(Map<String, String> others) {
    Map<String, String> all = new HashMap<>(others);
    all.putAll(values);
    return new Variables(all);
  }

  public Variables with(String name, String value) {
    Map<String, String> all = new HashMap<>(values);
    all.put(name, value);
    return new Variables(all);
  }
}
