package io.swarmd.store.control;

import com.google.protobuf.Message;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A control loop that reconciles one key at a time. In {@link #changed} a subclass enqueues the keys that a change affects. In
 * {@link #reconcile} it decides from the state alone, whatever enqueued the key, and writes nothing if the state is already
 * right. These rules are the same for every loop (design notes, D1):
 *
 * <ol>
 *   <li>A key with a unit in flight waits. If a change enqueues it meanwhile, it is reconciled after its last outcome.
 *   <li>All changes of a commit are handled before any key is reconciled. Keys are reconciled in queue order.
 *   <li>A key has one timer. The earliest time counts, and reconciling the key cancels it.
 *   <li>If a unit was not written, its key is retried: after a conflict or an unknown outcome in 10 ms, then in 20 ms and
 *       so on up to 100 ms; after a rejection in 10 s, up to 10 min. If a change enqueued the key meanwhile, there is no backoff.
 *   <li>{@link #settled} is called before the key is reconciled again.
 *   <li>While 4,000 units are in flight no key is reconciled. Work resumes once half of these units are done.
 *   <li>A key that keeps throwing is skipped, and tried again each minute ({@link ObjectFailures}).
 * </ol>
 *
 * @param <K> what the loop reconciles, such as the id of a node; a sealed type where there are several kinds
 */
public abstract class Reconciler<K> implements ControlLoop {

  private static final Duration BATCH_DELAY = Duration.ofMillis(50);

  private final Logger log = LoggerFactory.getLogger(getClass());
  private final ObjectFailures failures = new ObjectFailures();
  private final AsyncCalls calls = new AsyncCalls();
  private WorkQueue<K> work = new WorkQueue<>();
  private Instant deliveryTime = Instant.EPOCH;

  /** Calls {@link #enqueue} or {@link #enqueueAt} for each key that the change touches. */
  protected abstract void changed(Change<?> change, StoreView after, Instant now);

  /** Calls {@link #write} for the changes that the key needs. */
  protected abstract void reconcile(K key, StoreView view, Instant now);

  /** Starts over from the current state. A loop that keeps state in memory clears it here. */
  protected void restart(StoreView view, Instant now) {
    Table.ALL.stream().filter(interest().follows()::contains).forEach(table -> created(table, view, now));
  }

  private <T extends Message> void created(Table<T> table, StoreView view, Instant now) {
    view.all(table).forEach(object -> handleChange(new Change.Created<>(table, object), view, now));
  }

  private void handleChange(Change<?> change, StoreView after, Instant now) {
    failures.attempt(change.id(), now, () -> changed(change, after, now));
  }

  /** Creates a call that enqueues the key when an attempt ends, and when its retry delay is over. */
  protected final <T> AsyncCall<T> newCall(K key, CallPolicy policy) {
    return calls.create(policy, () -> enqueue(key));
  }

  /** The same for a key with many calls, whose results are then handled together. */
  protected final <T> AsyncCall<T> newBatchedCall(K key, CallPolicy policy) {
    return calls.create(policy, () -> enqueueBatched(key, deliveryTime));
  }

  @Override
  public final void wakeBy(Runnable waker) {
    calls.wakeBy(waker);
  }

  /** Called when the outcome of one of the key's units is known. */
  protected void settled(K key, Outcome outcome, Instant now) {}

  /** Queues the key for this pass. */
  protected final void enqueue(K key) {
    work.enqueue(key);
  }

  /** Queues the key after a moment, so that one pass handles a burst of changes. */
  protected final void enqueueBatched(K key, Instant now) {
    enqueueAt(key, now.plus(BATCH_DELAY));
  }

  /** Schedules the key for that time. */
  protected final void enqueueAt(K key, Instant at) {
    work.enqueueAt(key, at);
  }

  /** Writes a unit for the key. A key may have several in flight, and each succeeds or fails on its own. */
  protected final void write(K key, Unit unit) {
    work.write(key, unit);
  }

  @Override
  public final List<Unit> start(StoreView snapshot, Instant now) {
    work = new WorkQueue<>();
    calls.restartTimers(now);
    restart(snapshot, now);
    return onTimer(snapshot, now);
  }

  @Override
  public final List<Unit> onCommit(ChangeSet committed, Instant now) {
    committed.changes().forEach(change -> handleChange(change, committed.after(), now));
    return drainQueue(committed.after(), now);
  }

  @Override
  public final List<Unit> onTimer(StoreView snapshot, Instant now) {
    deliveryTime = now;
    calls.deliver(now);
    return drainQueue(snapshot, now);
  }

  @Override
  public final List<Unit> onOutcome(Unit unit, Outcome outcome, StoreView snapshot, Instant now) {
    if (outcome instanceof Outcome.Refused refused) {
      log.warn("a change of {} was rejected: {}", unit.key(), refused.text());
    }
    work.settle(unit, outcome, now, key -> settled(key, outcome, now));
    return drainQueue(snapshot, now);
  }

  private List<Unit> drainQueue(StoreView view, Instant now) {
    return work.drain(now, key -> {
      if (!failures.attempt(key, now, () -> reconcile(key, view, now))) {
        enqueueAt(key, now.plus(ObjectFailures.RETRY));
      }
    });
  }

  @Override
  public final Optional<Instant> nextWake() {
    return ControlLoop.earlier(work.nextTimer(), calls.nextWake());
  }
}
