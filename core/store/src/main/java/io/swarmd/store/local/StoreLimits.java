package io.swarmd.store.local;

import io.swarmd.store.ReplicatedLog;

/**
 * The limits of a store's queues and entries.
 *
 * @param entriesInFlight entries appended and not yet known to be applied; further work waits and is grouped. The same number of
 *     entries may have an unknown outcome after a failed append
 * @param entryChanges an entry takes no further transaction once it has this many changes
 * @param entryBytes no transaction is added to an entry that would then be larger; a single transaction may be, up to {@link
 *     ReplicatedLog#MAX_ENTRY_BYTES}
 * @param unitChanges units are packed into one transaction until it has this many changes (scheduling sheet, 4.3)
 * @param queuedUpdates closures that wait for the head; more are refused as busy
 * @param queuedUnits units that wait for the head; more are refused as busy
 * @param watcherChanges changes that wait for one watcher; beyond that, it has to take a new view
 * @param historyBytes the size of the recent changes that are kept to resume watches
 */
public record StoreLimits(int entriesInFlight, int entryChanges, int entryBytes, int unitChanges, int queuedUpdates,
    int queuedUnits, int watcherChanges, long historyBytes) {

  public static final StoreLimits DEFAULT =
      new StoreLimits(8, 1_000, 1 << 20, 200, 20_000, 2_000_000, 200_000, 32L << 20);

  public StoreLimits {
    if (entryBytes > ReplicatedLog.MAX_ENTRY_BYTES) {
      throw new IllegalArgumentException(
          "entryBytes is " + entryBytes + ", the log takes " + ReplicatedLog.MAX_ENTRY_BYTES);
    }
  }
}
