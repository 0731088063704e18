package io.swarmd.store.local;

import io.swarmd.store.StateDigest;
import io.swarmd.store.entry.ReplicatedState;

/**
 * An encoded entry; the log hands it back together with its bytes.
 *
 * @param parent the digest of the state it was built on
 * @param after the digest of the state after it
 */
record SentEntry(HeadEntry entry, StateDigest parent, StateDigest after) {

  /** Whether it was built on exactly this instance of the state, so that the head's result can be taken over. */
  boolean builtOn(ReplicatedState state) {
    return entry.parent() == state.objects() && parent.equals(state.digest());
  }
}
