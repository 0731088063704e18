package io.swarmd.network.image;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map of limited size that evicts the least recently used entry. Not thread-safe. */
public final class LruCache<K, V> extends LinkedHashMap<K, V> {

  private static final long serialVersionUID = 1;
  private static final int FIRST_CAPACITY = 16;
  private static final float LOAD = 0.75f;

  private final int most;

  public LruCache(int most) {
    super(FIRST_CAPACITY, LOAD, true);
    this.most = most;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > most;
  }
}
