package io.swarmd.dispatcher.network;

import io.swarmd.api.v1.NetworkChange;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Keeps the last change of each item, with a number that grows with every change. A reader that has read up to a number continues
 * from there. However long it was away, it finds at most one change for each item. For a reader, only its number has to be
 * stored.
 *
 * <p>Removals are forgotten when all readers have them, or when there are many more of them than items. A reader that has missed
 * a forgotten removal must start again.
 */
final class ChangeLog {

  /** At least this many removals are kept for a slow reader. */
  static final int MIN_RETAINED_REMOVALS = 1_000;

  private final LongSupplier numbers;
  /** The number of the last change of each item; the key is the item's removal. */
  private final Map<NetworkChange, Long> last = new HashMap<>();
  private final NavigableMap<Long, NetworkChange> present = new TreeMap<>();
  private final NavigableMap<Long, NetworkChange> removed = new TreeMap<>();
  private long forgotten;

  /** @param numbers returns a higher number at each call */
  ChangeLog(LongSupplier numbers) {
    this.numbers = numbers;
  }

  /** Adds or updates an item. Returns false if it has not changed. */
  boolean put(NetworkChange item) {
    NetworkChange key = Removals.of(item);
    Long number = last.get(key);
    if (number != null) {
      if (item.equals(present.get(number))) {
        return false;
      }
      present.remove(number);
      removed.remove(number);
    }
    present.put(next(key), item);
    return true;
  }

  /** Removes the item with this removal. Returns false if it did not exist. */
  boolean remove(NetworkChange removal) {
    Long number = last.get(removal);
    if (number == null || present.remove(number) == null) {
      return false;
    }
    removed.put(next(removal), removal);
    if (removed.size() > Math.max(MIN_RETAINED_REMOVALS, present.size())) {
      forgetRemovalsUpTo(removed.firstKey());
    }
    return true;
  }

  void forgetRemovalsUpTo(long number) {
    while (!removed.isEmpty() && removed.firstKey() <= number) {
      Map.Entry<Long, NetworkChange> oldest = removed.pollFirstEntry();
      last.remove(oldest.getValue());
      forgotten = oldest.getKey();
    }
  }

  private long next(NetworkChange key) {
    long number = numbers.getAsLong();
    last.put(key, number);
    return number;
  }

  /** Whether the item with this removal exists. */
  boolean contains(NetworkChange removal) {
    Long number = last.get(removal);
    return number != null && present.containsKey(number);
  }

  boolean isEmpty() {
    return present.isEmpty();
  }

  /** All existing items. */
  Collection<NetworkChange> all() {
    return present.values();
  }

  /** Whether {@link #since} returns every change after the number. */
  boolean canResumeAfter(long number) {
    return number >= forgotten;
  }

  /** The last change of each item that changed after the number. */
  Stream<NetworkChange> since(long number) {
    return Stream.concat(
        removed.tailMap(number, false).values().stream(), present.tailMap(number, false).values().stream());
  }
}
