package io.swarmd.membership.join;

import io.swarmd.store.group.ManagerGroup;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Determines whether a joining manager was admitted: from the leader's answer, or from the member list. The answer may be lost
 * together with that leader, and the new manager may know no other one to call. A manager that was stopped while joining has a
 * raft id but may still not be a member.
 */
public final class Admission {

  private Admission() {}

  /**
   * Completes once the manager is a member; fails as the request does. Cancelling it cancels the request.
   *
   * @param request asks the leader for admission; called only if the manager is not a member already
   */
  public static CompletableFuture<Void> of(ManagerGroup group, Supplier<? extends CompletableFuture<?>> request) {
    if (isMember(group)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> admitted = new CompletableFuture<>();
    CompletableFuture<?> answer = request.get();
    answer.whenComplete((joined, failure) -> {
      if (failure == null || isMember(group)) {
        admitted.complete(null);
      } else {
        admitted.completeExceptionally(failure);
      }
    });
    group.onChange(() -> lookFor(group, admitted));
    lookFor(group, admitted);
    admitted.whenComplete((nothing, failure) -> answer.cancel(false));
    return admitted;
  }

  private static void lookFor(ManagerGroup group, CompletableFuture<Void> admitted) {
    if (!admitted.isDone() && isMember(group)) {
      admitted.complete(null);
    }
  }

  private static boolean isMember(ManagerGroup group) {
    long own = group.ownRaftId();
    return own != 0 && group.members().stream().anyMatch(member -> member.raftId() == own);
  }
}
