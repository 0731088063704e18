package io.swarmd.store;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The cluster's objects at one version, immutable. Any thread may read a view and keep it for any time; getting one costs
 * nothing. Collections are lazy views ordered by id; their size is known without iterating.
 */
public interface StoreView {

  /** The number of transactions committed so far. */
  long version();

  <T extends Message> Optional<T> get(Table<T> table, String id);

  <T extends Message> Collection<T> all(Table<T> table);

  <T extends Message> Collection<T> find(Index<T> index, String key);

  /** Objects with this name, ignoring case; at most one in tables with unique names. */
  <T extends Message> Collection<T> byName(Table<T> table, String name);

  /** Objects whose name starts with this prefix, ignoring case, ordered by name. Visits matches only. */
  <T extends Message> Collection<T> byNamePrefix(Table<T> table, String prefix);

  /** Objects whose id starts with this prefix. Visits matches only. */
  <T extends Message> Collection<T> byIdPrefix(Table<T> table, String prefix);

  /** This view with the objects and fields that it hides from a caller. Error messages must not reveal those. */
  default StoreView unfiltered() {
    return this;
  }

  /**
   * Reports at least the objects that were added, removed or changed between the two views, a changed one in both versions. Views
   * of one store skip the others without visiting them.
   */
  default <T extends Message> void forEachDifference(StoreView other, Table<T> table, Consumer<T> different) {
    all(table).forEach(different);
    other.all(table).forEach(different);
  }
}
