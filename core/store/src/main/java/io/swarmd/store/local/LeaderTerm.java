package io.swarmd.store.local;

import io.swarmd.store.entry.ReplicatedState;
import io.swarmd.store.state.StoreState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * One term as leader, from the moment this manager leads until it learns that it no longer does. Used on the store's loop only,
 * except for {@link #over}.
 */
final class LeaderTerm {

  private final long term;
  private final Deque<HeadEntry> inFlight = new ArrayDeque<>();
  private DigestChain digestChain;
  private StoreState head;
  private StoreState built;
  private Optional<HeadTransaction> carried = Optional.empty();
  private boolean stale;
  private volatile boolean over;

  LeaderTerm(long term, ReplicatedState committed) {
    this.term = term;
    restart(committed);
  }

  long term() {
    return term;
  }

  /** The committed state plus everything in flight. */
  StoreState head() {
    return head;
  }

  /** In the order they were submitted. */
  Deque<HeadEntry> inFlight() {
    return inFlight;
  }

  /** The state after the last entry, on which the next is built: the head without the transaction carried over. */
  StoreState built() {
    return built;
  }

  /** The digests of the entries sent since the last start. */
  DigestChain digestChain() {
    return digestChain;
  }

  /** Records that an entry was sent to the log. */
  void sent(HeadEntry entry) {
    inFlight.addLast(entry);
    built = (StoreState) entry.transactions().getLast().after();
  }

  void advance(StoreState next) {
    head = next;
  }

  /** A transaction that did not fit into the last entry; it becomes the first of the next. */
  Optional<HeadTransaction> takeCarried() {
    Optional<HeadTransaction> taken = carried;
    carried = Optional.empty();
    return taken;
  }

  void carry(HeadTransaction transaction) {
    carried = Optional.of(transaction);
  }

  boolean carries() {
    return carried.isPresent();
  }

  /** The head is based on an entry that was not committed, so nothing more may be built on it. */
  void markStale() {
    stale = true;
  }

  boolean stale() {
    return stale;
  }

  void restart(ReplicatedState committed) {
    digestChain = new DigestChain(committed.digest());
    head = committed.objects();
    built = committed.objects();
    stale = false;
  }

  void end() {
    over = true;
  }

  /** Whether this term is known to have ended; any thread may call. */
  boolean over() {
    return over;
  }
}
