package io.swarmd.faults.check;

import io.swarmd.faults.history.ObjectChange;
import io.swarmd.faults.history.Selection;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The number of objects in a selection at each version. Immutable after construction. */
final class Population {

  private final NavigableMap<Long, Integer> sizes = new TreeMap<>();

  /** @param objects the changes of each object by version */
  Population(Selection selection, Collection<NavigableMap<Long, ObjectChange>> objects) {
    NavigableMap<Long, Integer> moves = new TreeMap<>();
    for (NavigableMap<Long, ObjectChange> changes : objects) {
      boolean inside = false;
      for (Map.Entry<Long, ObjectChange> change : changes.entrySet()) {
        boolean now = !change.getValue().isRemoval() && selection.holds(change.getValue().object());
        if (now != inside) {
          moves.merge(change.getKey(), now ? 1 : -1, Integer::sum);
        }
        inside = now;
      }
    }
    int size = 0;
    for (Map.Entry<Long, Integer> move : moves.entrySet()) {
      size += move.getValue();
      sizes.put(move.getKey(), size);
    }
  }

  /** Whether the selection had this size at any version from the first to the last. */
  boolean was(int size, long first, long last) {
    Map.Entry<Long, Integer> begin = sizes.floorEntry(first);
    return (begin == null ? 0 : begin.getValue()) == size
        || sizes.subMap(first, false, last, true).containsValue(size);
  }
}
