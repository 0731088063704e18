package io.swarmd.store.simulated;

import io.swarmd.store.group.ManagerGroup;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Managers on a simulated log, which can neither join nor leave. */
public interface FixedGroup extends ManagerGroup {

  @Override
  default Optional<Member> leader() {
    return members().stream().filter(Member::leader).findFirst();
  }

  @Override
  default CompletableFuture<Void> add(Member member) {
    return unchangeable();
  }

  @Override
  default CompletableFuture<Void> remove(long raftId) {
    return unchangeable();
  }

  @Override
  default CompletableFuture<Void> updateAddress(long raftId, String address) {
    return unchangeable();
  }

  @Override
  default CompletableFuture<Void> transferLeadership(long raftId) {
    return unchangeable();
  }

  private static CompletableFuture<Void> unchangeable() {
    return CompletableFuture.failedFuture(new UnsupportedOperationException(
        "the managers of an in-memory swarm cannot change: use a swarm with a directory"));
  }
}
