package io.swarmd.simulation.cluster;

import io.swarmd.store.simulated.FixedGroup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The managers of the Raft group, which never change. */
record Members(long ownRaftId, Supplier<List<Member>> now, Supplier<Optional<Long>> ledBeforeUntil,
    LongPredicate handOver) implements FixedGroup {

  @Override
  public CompletableFuture<Void> transferLeadership(long raftId) {
    return handOver.test(raftId) ? CompletableFuture.completedFuture(null) : FixedGroup.super.transferLeadership(raftId);
  }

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
