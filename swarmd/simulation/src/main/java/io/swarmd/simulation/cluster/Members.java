package io.swarmd.simulation.cluster;

import io.swarmd.store.simulated.FixedGroup;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The managers of the Raft group, which never change. */
record Members(long ownRaftId, Supplier<List<Member>> now, Supplier<Optional<Long>> ledBeforeUntil) implements FixedGroup {

  @Override
  public List<Member> members() {
    return now.get();
  }

  @Override
  public Optional<Long> leaderlessSinceNanos() {
    return Optional.empty();
  }

  @Override
  public Optional<Long> ledBeforeUntilNanos() {
    return ledBeforeUntil.get();
  }

  @Override
  public void onChange(Runnable listener) {
    // The members never change.
  }
}
