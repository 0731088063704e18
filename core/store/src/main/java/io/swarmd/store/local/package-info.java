/**
 * The store of one manager: the head on which updates run, how its entries get into the log, and how committed entries come back.
 * Threads: closures, all bookkeeping of the head, encoding and appending run on the store's loop; applying runs on the log's
 * thread.
 */
package io.swarmd.store.local;
