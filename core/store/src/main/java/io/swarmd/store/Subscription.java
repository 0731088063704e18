package io.swarmd.store;

import java.util.Collection;

/** A watch on committed changes. */
public interface Subscription extends AutoCloseable {

  /** Receives change sets in order, each once, on the loop given when the subscription was made. */
  interface Watcher {

    /** The kinds of objects to watch; change sets without them do not wake the loop. Called once. */
    default Collection<Table<?>> kinds() {
      return Table.ALL;
    }

    /**
     * Whether a change of a watched kind matters; change sets without such a change are skipped. This runs on the thread that
     * commits, so it must be quick and use no state of the watcher.
     */
    default boolean isWokenBy(Change<?> change, StoreView after) {
      return true;
    }

    /**
     * The next committed change set, without changes of other kinds. Change sets with no change of the watched kinds are skipped.
     */
    void onChanges(ChangeSet changes);

    /**
     * Change sets were dropped: the watcher's queue was full, or the state was replaced by an installed snapshot. Later changes
     * follow on the given view.
     */
    void onResync(StoreView view);
  }

  /**
   * The state before the first change. Call this before the watcher gets changes: once watches can no longer be resumed from that
   * state, this returns {@link #view}.
   */
  StoreView start();

  /**
   * The committed state as this watcher has seen it: after the last change set it received and any later ones that do not concern
   * it. For timers and other tasks on the watcher's loop.
   */
  default StoreView view() {
    return start();
  }

  /** When called from the watcher's loop, no call of the watcher starts after this returns. */
  @Override
  void close();
}
