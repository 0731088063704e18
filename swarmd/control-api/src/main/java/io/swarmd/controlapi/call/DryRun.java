package io.swarmd.controlapi.call;

import io.swarmd.api.v1.User;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.TeamBytes;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.state.StateTransaction;
import io.swarmd.store.state.StoreState;
import java.util.Optional;
import java.util.function.Function;

/** Runs writes of a user as {@link Calls} does, but on a copy of the state that is never committed. For one thread. */
public final class DryRun {

  private final Environment environment;
  private final User user;
  private final Rights rights;
  private final TeamBytes sizes = new TeamBytes();
  private StoreState state;

  /** @param snapshot the store's own view, not what a caller sees of it */
  public DryRun(Environment environment, StoreView snapshot, User user, Rights rights) {
    this.environment = environment;
    this.user = user;
    this.rights = rights;
    this.state = (StoreState) snapshot;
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
    state = tx.result();
    return response;
  }
}
