package io.swarmd.store.ordered;

import java.util.Collection;
import java.util.Map;

/** For maps that keep several values under a key. */
public final class Multimaps {

  private Multimaps() {}

  /** Removes the value, and the key with its last value. */
  public static <K, V, C extends Collection<V>> void remove(Map<K, C> map, K key, V value) {
    map.computeIfPresent(key, (_, values) -> values.remove(value) && values.isEmpty() ? null : values);
  }
}
