package io.swarmd.store;

import java.util.List;

/**
 * The changes of one committed transaction, in the order they were written.
 *
 * @param version the store version after the transaction; its objects are stamped with the version before
 * @param changes never empty
 * @param after the state at that version
 */
public record ChangeSet(long version, List<Change<?>> changes, StoreView after) {}
