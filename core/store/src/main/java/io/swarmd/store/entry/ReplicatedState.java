package io.swarmd.store.entry;

import io.swarmd.store.ChangeSet;
import io.swarmd.store.StateDigest;
import io.swarmd.store.state.StoreState;
import java.util.List;

/**
 * The replicated state, equal on all managers after the same entries: the objects, and the digest of the applied entries. Entries
 * name the digest they were built on, and managers compare their states by it.
 */
public record ReplicatedState(StoreState objects, StateDigest digest) {

  public static final ReplicatedState EMPTY = new ReplicatedState(StoreState.EMPTY, StateDigest.FOUNDING);

  /**
   * The result of applying an entry.
   *
   * @param transactions what it changed; none when it was skipped
   */
  public record Step(ReplicatedState after, List<ChangeSet> transactions) {

    public boolean skipped() {
      return transactions.isEmpty();
    }
  }

  /**
   * Applies an entry; leader, follower and restart use the same code. An entry built on any other state is skipped completely, by
   * every manager (design notes, A3).
   *
   * @throws EntryFormatException when the entry cannot be decoded; this member must then stop
   */
  public Step apply(byte[] entry, Interner interner) {
    List<ChangeSet> transactions = EntryReader.read(entry, this, interner);
    return transactions.isEmpty() ? new Step(this, List.of()) : adopt(digest.after(entry), transactions);
  }

  /**
   * Takes over the result that the head computed from this very state when it built the entry. That equals applying the entry,
   * without the work (design notes, C4).
   *
   * @param after the digest including the entry's bytes
   */
  public Step adopt(StateDigest after, List<ChangeSet> transactions) {
    StoreState result = (StoreState) transactions.getLast().after();
    return new Step(new ReplicatedState(result, after), transactions);
  }
}
