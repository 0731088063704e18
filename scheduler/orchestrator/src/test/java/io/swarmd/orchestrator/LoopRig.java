package io.swarmd.orchestrator;

import com.google.protobuf.Message;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.Unit;
import io.swarmd.store.state.StateTransaction;
import io.swarmd.store.state.StoreState;
import io.swarmd.store.state.UnitWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Runs one control loop on a state held in memory. The test decides when units are written and when time passes. A proposed
 * unit stays in flight until {@link #land} or {@link #settle}.
 */
public final class LoopRig {

  private final ControlLoop loop;
  private final List<Unit> inFlight = new ArrayList<>();
  private StoreState state = StoreState.EMPTY;
  private Instant now = TestObjects.START;
  private long unitsSeen;

  public LoopRig(ControlLoop loop) {
    this.loop = loop;
  }

  /** Adds objects to the state without notifying the loop. */
  public LoopRig given(Message... objects) {
    state = state.with(objects);
    return this;
  }

  /** Starts the loop as a new leader does. It loses its memory, and the outcomes of units in flight. */
  public LoopRig start() {
    inFlight.clear();
    take(loop.start(state, now));
    return this;
  }

  /** Commits a transaction of another component. */
  public LoopRig write(Consumer<Transaction> writes) {
    StateTransaction transaction = new StateTransaction(state, now);
    writes.accept(transaction);
    commit(transaction);
    return this;
  }

  private void commit(StateTransaction transaction) {
    if (transaction.changeCount() > 0) {
      state = transaction.result();
    }
    List<Change<?>> followed = transaction.changes().stream()
        .filter(change -> loop.interest().follows().contains(change.table())).toList();
    if (followed.stream().anyMatch(change -> loop.isWokenBy(change, state))) {
      take(loop.onCommit(new ChangeSet(state.version(), followed, state), now));
    }
  }

  public LoopRig create(Message... objects) {
    return write(tx -> Stream.of(objects).forEach(object -> put(tx, object)));
  }

  private static void put(Transaction tx, Message object) {
    switch (object) {
      case Service service -> tx.create(Table.SERVICE, service);
      case Task task -> tx.create(Table.TASK, task);
      case io.swarmd.api.Node node -> tx.create(Table.NODE, node);
      case io.swarmd.api.Cluster cluster -> tx.create(Table.CLUSTER, cluster);
      default -> throw new IllegalArgumentException(object.getClass().toString());
    }
  }

  public <T extends Message> LoopRig update(Table<T> table, String id, UnaryOperator<T> change) {
    return write(tx -> tx.update(table, change.apply(tx.get(table, id).orElseThrow())));
  }

  public LoopRig report(String taskId, io.swarmd.api.TaskState observed) {
    return update(Table.TASK, taskId, task -> TestObjects.reported(task, observed, now));
  }

  /** Writes all units in flight and runs all timers that are due, until nothing is left to do. */
  public LoopRig settle() {
    for (int rounds = 0; !inFlight.isEmpty() || due(); rounds++) {
      if (rounds > 100_000) {
        throw new AssertionError("the loop does not come to rest: " + inFlight);
      }
      if (inFlight.isEmpty()) {
        take(loop.onTimer(state, now));
      } else {
        land(inFlight.getFirst());
      }
    }
    return this;
  }

  private boolean due() {
    return loop.nextWake().filter(wake -> !wake.isAfter(now)).isPresent();
  }

  /** Writes a unit if possible, and reports the outcome to the loop. */
  public Outcome land(Unit unit) {
    StateTransaction transaction = new StateTransaction(state, now);
    Outcome outcome = UnitWriter.write(transaction, unit).orElse(new Outcome.Committed(state.version() + 1));
    if (outcome instanceof Outcome.Committed) {
      commit(transaction);
    }
    deliver(unit, outcome);
    return outcome;
  }

  /**
   * Reports the outcome of a unit as unknown to the loop.
   *
   * @param written whether the unit is written nevertheless
   */
  public void loseOutcome(Unit unit, boolean written) {
    if (written) {
      StateTransaction transaction = new StateTransaction(state, now);
      if (UnitWriter.write(transaction, unit).isEmpty()) {
        commit(transaction);
      }
    }
    deliver(unit, new Outcome.Unknown("lost"));
  }

  public void deliver(Unit unit, Outcome outcome) {
    inFlight.remove(unit);
    take(loop.onOutcome(unit, outcome, state, now));
  }

  private void take(List<Unit> units) {
    unitsSeen += units.size();
    inFlight.addAll(units);
  }

  /** Calls the loop as its waker would. */
  public LoopRig wake() {
    take(loop.onTimer(state, now));
    return this;
  }

  /** Advances the clock by a moment without running timers. */
  public void tick() {
    now = now.plusMillis(1);
  }

  /** Advances the time, and settles whenever the loop wants to run. */
  public LoopRig pass(Duration span) {
    settle();
    Instant end = now.plus(span);
    while (loop.nextWake().filter(wake -> !wake.isAfter(end)).isPresent()) {
      Instant wake = loop.nextWake().get();
      now = wake.isAfter(now) ? wake : now;
      take(loop.onTimer(state, now));
      settle();
    }
    now = end;
    return this;
  }

  public StoreView view() {
    return state;
  }

  public Instant now() {
    return now;
  }

  public List<Unit> inFlight() {
    return List.copyOf(inFlight);
  }

  /** How many units the loop has proposed so far. */
  public long unitsSeen() {
    return unitsSeen;
  }

  public Task task(String id) {
    return state.get(Table.TASK, id).orElseThrow();
  }

  public Service service(String id) {
    return state.get(Table.SERVICE, id).orElseThrow();
  }

  /** Tasks that should run, sorted by slot and node. */
  public List<Task> wanted(String serviceId) {
    return tasks(serviceId).filter(TaskStates::wanted).toList();
  }

  public Stream<Task> tasks(String serviceId) {
    return state.all(Table.TASK).stream().filter(task -> task.getServiceId().equals(serviceId))
        .sorted(Comparator.comparing(Task::getSlot).thenComparing(Task::getNodeId).thenComparing(Task::getId));
  }
}
