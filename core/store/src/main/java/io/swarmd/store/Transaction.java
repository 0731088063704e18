package io.swarmd.store;

import com.google.protobuf.Message;

/**
 * One atomic change to the head. Reads see the head and this transaction's own writes. Closures that get a transaction run on the
 * store's loop, so they must return at once: look up by key and write. Do scans and decisions before, on a view. Any exception
 * rolls back everything.
 */
public interface Transaction extends StoreView {

  /**
   * Adds an object and returns it as stored, with the head's version and the current time as both creation and update stamp.
   *
   * @throws StoreException {@code EXISTS} when the id is taken, {@code NAME_CONFLICT} when a unique name is
   */
  <T extends Message> T create(Table<T> table, T object);

  /**
   * Replaces an object and returns it as stored, with a new stamp. The given object must carry the version at which it was read.
   *
   * @throws StoreException {@code NOT_FOUND}, {@code OUT_OF_SEQUENCE} when another version is stored, {@code NAME_CONFLICT}
   */
  <T extends Message> T update(Table<T> table, T object);

  /**
   * Removes an object.
   *
   * @throws StoreException {@code NOT_FOUND}
   */
  <T extends Message> void delete(Table<T> table, String id);
}
