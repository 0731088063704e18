package io.swarmd.store;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A control loop that runs on the leader. It is called when objects change, when its timer fires, and with the outcome of each
 * unit it proposed; it returns the units it wants written. All calls come from one thread, and none may block. It may keep state
 * between calls, but a loop that is started late must reach the same decisions as one that saw every change.
 *
 * <p>While a unit for a key is in flight, the loop proposes nothing else for that key.
 */
public interface ControlLoop {

  /** The name used in logs and metrics. */
  String name();

  /** The kinds of objects this loop reads or writes; called once. Changes of kinds that it does not follow do not wake it. */
  default Interest interest() {
    return Interest.EVERYTHING;
  }

  /**
   * Whether a change of a followed kind matters to the loop. A change set without such a change does not wake it, and is not
   * passed to it. Unlike the other methods, this runs on the thread that commits: it must be quick and use no loop state.
   */
  default boolean isWokenBy(Change<?> change, StoreView after) {
    return true;
  }

  /**
   * Called once, before {@link #start}. A loop that also waits for results from outside the store runs the waker to have {@link
   * #onTimer} called soon. Any thread may run it; it does nothing once the loop has ended.
   */
  default void wakeBy(Runnable waker) {}

  /**
   * Called first, and again after a resync or when the clock was set. The loop drops its state and rebuilds it from the snapshot.
   *
   * @param now wall-clock time, here and in every call; between two calls it advances by the time that passed
   */
  List<Unit> start(StoreView snapshot, Instant now);

  /** The next committed change set with changes of the kinds it follows; other changes are left out. */
  List<Unit> onCommit(ChangeSet committed, Instant now);

  /** Called when the time given by {@link #nextWake} is reached. */
  List<Unit> onTimer(StoreView snapshot, Instant now);

  /** The outcome of a unit; called once for each unit. */
  List<Unit> onOutcome(Unit unit, Outcome outcome, StoreView snapshot, Instant now);

  /** When {@link #onTimer} should be called next; read after every call. */
  Optional<Instant> nextWake();

  /** The earlier of two times, for {@link #nextWake}; empty when both are. */
  static Optional<Instant> earlier(Optional<Instant> one, Optional<Instant> other) {
    return one.isEmpty() || other.isPresent() && other.get().isBefore(one.get()) ? other : one;
  }
}
