package io.swarmd.store.local;

import io.swarmd.store.ChangeSet;
import io.swarmd.store.state.StoreState;
import java.util.List;

/**
 * An entry that the head built, until its outcome is known.
 *
 * @param leaderTerm the leader's term it belongs to
 * @param digestChain the digest chain it continues
 * @param parent the exact state instance it was built on
 * @param transactions never empty; the next entry is built on the state after the last one
 * @param writers notified of the commit at once, because they wait for nothing else
 * @param completions notified of the outcome, in order; may grow on the store's loop until it is settled
 * @param madeAtNanos creation time on the environment's monotonic clock
 */
record HeadEntry(LeaderTerm leaderTerm, DigestChain digestChain, StoreState parent, List<ChangeSet> transactions,
    List<Completion> writers, List<Completion> completions, long madeAtNanos) {

  /** The outcome of an entry. */
  enum EntryOutcome {
    COMMITTED,
    /** Nothing was written, and nothing ever will be. */
    NOT_WRITTEN,
    /** It may have been written, or may be later; another outcome follows. */
    UNKNOWN,
    /** It was unknown and is now decided: it is in the committed state, or never will be. */
    DECIDED
  }

  /** Receives the outcome of a write: once, or first {@code UNKNOWN} and then the final one. */
  interface Completion {

    void settled(EntryOutcome outcome);

    /** The entry is committed and readable; called on the log's thread, before {@link #settled}. */
    default void committed() {}

    /** The log did not take the entry; called on any thread, before {@link #settled}. */
    default void rejected() {}
  }

  void report(EntryOutcome outcome) {
    completions.forEach(completion -> completion.settled(outcome));
  }

  /** Entries are compared by identity. */
  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(this);
  }
}
