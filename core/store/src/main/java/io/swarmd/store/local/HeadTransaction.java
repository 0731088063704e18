package io.swarmd.store.local;

import io.swarmd.store.ChangeSet;
import java.util.List;

/**
 * A transaction that the head has run.
 *
 * @param bytes an upper bound for its size in an entry
 * @param completions notified of the outcome
 */
record HeadTransaction(ChangeSet changes, long bytes, List<HeadEntry.Completion> completions) {}
