package io.swarmd.swarmd.repair;

import io.swarmd.loop.FailureCause;
import io.swarmd.raftstore.consistency.DivergedStateException;
import io.swarmd.raftstore.state.DamagedState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The ways to replace a store. Calls block, and the manager must not run. */
public interface Repairs {
  /**
   * Lets the only manager continue from what it can read, if nothing is missing or a new cluster is forced.
   *
   * @return what was done; empty if other managers have to provide the data
   * @throws UnrepairableStoreException if a person has to decide
   */
  Optional<String> rebuild(IOException fault) throws IOException;

  /**
   * Sets the store aside and removes its Raft member, so that the manager joins as a new one.
   *
   * @return what was done; empty while the other managers have no healthy majority
   */
  Optional<String> rejoin(IOException fault) throws IOException;

  /** The fault of a {@link #rejoin} that may have removed the member, but has not set its store aside. */
  Optional<IOException> interrupted();

  /** Stores the description of a repair, so that it is still reported after a restart. */
  void save(String result) throws IOException;

  Optional<Saved> load();

  /** The last repair. */
  record Saved(String result, Duration age) {}

  /** The cause of a failure that a new store would fix. */
  static Optional<IOException> faultOf(Throwable failure) {
    return FailureCause.chain(failure).filter(cause -> cause instanceof DamagedState || cause instanceof DivergedStateException)
        .map(IOException.class::cast).findFirst();
  }
}
