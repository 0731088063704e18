package io.swarmd.controlapi.call;

import io.grpc.Status;
import io.swarmd.api.v1.User;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.resource.Amounts;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.TeamBytes;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.entry.EntryWriter;
import io.swarmd.store.state.StateTransaction;
import io.swarmd.store.state.StoreState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs writes of a user as {@link Calls} does, but on a copy of the state. It remembers them, so that the caller can commit
 * exactly what it has tried. For one thread.
 */
public final class DryRun {

  /** Leaves room for objects that grow before the writes are committed. */
  private static final long MAX_BATCH_BYTES = ReplicatedLog.MAX_ENTRY_BYTES * 3L / 4;

  private record Write(Function<Transaction, ?> closure, long bytes) {

    void repeatIn(Transaction tx) {
      var _ = closure.apply(tx);
    }
  }

  private final Environment environment;
  private final User user;
  private final Rights rights;
  private final TeamBytes sizes = new TeamBytes();
  private final List<Write> writes = new ArrayList<>();
  private StoreState state;

  /** @param snapshot the store's own view, not what a caller sees of it */
  public DryRun(Environment environment, StoreView snapshot, User user, Rights rights) {
    this.environment = environment;
    this.user = user;
    this.rights = rights;
    this.state = (StoreState) snapshot;
  }

  /** A run that starts from this one's state, and does not affect it. */
  public DryRun fork() {
    return new DryRun(environment, state, user, rights);
  }

  /** What the user would see after the writes so far. */
  public StoreView view() {
    return VisibleObjects.of(state, rights);
  }

  /** The state after the writes so far, with the objects of all teams. */
  public StoreView unfiltered() {
    return state;
  }

  /** Frees the ports that a service no longer asks for, as the allocator would before the next call. */
  public void freePorts(String serviceId) {
    StateTransaction tx = new StateTransaction(state, environment.now());
    tx.get(Table.SERVICE, serviceId).filter(service -> !service.getEndpoint().getSpec().equals(service.getSpec().getEndpoint()))
        .ifPresent(service -> tx.update(Table.SERVICE, service.toBuilder().clearEndpoint().build()));
    state = tx.result();
  }

  /** Throws what the real call would; the copy then stays as it was. */
  public <R> R write(Function<Transaction, R> closure) {
    StateTransaction tx = new StateTransaction(state, environment.now());
    R response = Calls.runAs(Optional.of(user), rights, tx, closure, sizes);
    long bytes = EntryWriter.sizeBound(tx.changes());
    if (bytes > ReplicatedLog.MAX_ENTRY_BYTES) {
      throw Refusal.of(Status.RESOURCE_EXHAUSTED, ReasonCode.TOO_LARGE, "this change takes " + Amounts.bytes(bytes)
          + " with the versions that it keeps, and the limit is " + Amounts.bytes(ReplicatedLog.MAX_ENTRY_BYTES));
    }
    if (tx.changeCount() > 0) {
      writes.add(new Write(closure, bytes));
    }
    state = tx.result();
    return response;
  }

  /** The writes that have changed something, in as few transactions as Raft entries allow. The last one has the most. */
  public List<Consumer<Transaction>> transactions() {
    List<List<Write>> batches = new ArrayList<>();
    long bytes = 0;
    for (Write write : writes.reversed()) {
      bytes += write.bytes();
      if (batches.isEmpty() || bytes > MAX_BATCH_BYTES) {
        batches.addFirst(new ArrayList<>());
        bytes = write.bytes();
      }
      batches.getFirst().addFirst(write);
    }
    return batches.stream().<Consumer<Transaction>>map(batch -> tx -> batch.forEach(write -> write.repeatIn(tx))).toList();
  }
}
