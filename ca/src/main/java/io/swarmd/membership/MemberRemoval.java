package io.swarmd.membership;

import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.group.Quorum;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Removes a member from the Raft group if the quorum allows it (orchestration sheet, 15.2). */
public final class MemberRemoval {

  private MemberRemoval() {}

  /**
   * Removes the member. A leader does not remove itself: it transfers leadership to another reachable manager, which then has to
   * do it, and the future fails with {@code NOT_LEADER}. Only when no manager takes over, the leader removes itself.
   */
  public static CompletableFuture<Void> remove(ManagerGroup group, long raftId) {
    List<Member> members = group.members();
    if (!Quorum.survivesWithout(members, raftId, group.ownRaftId())) {
      return CompletableFuture.failedFuture(MembershipException.quorum());
    }
    return raftId == group.ownRaftId() ? handOver(group, members) : group.remove(raftId);
  }

  private static CompletableFuture<Void> handOver(ManagerGroup group, List<Member> members) {
    long own = group.ownRaftId();
    Optional<Member> heir = members.stream()
        .filter(member -> member.raftId() != own && member.reachable())
        .min(Comparator.comparingLong(Member::raftId));
    if (heir.isEmpty()) {
      return group.remove(own);
    }
    CompletableFuture<Void> refused = CompletableFuture.failedFuture(MembershipException.notLeader());
    return group.transferLeadership(heir.get().raftId())
        .handle((done, failure) -> failure == null ? refused : group.remove(own))
        .thenCompose(next -> next);
  }
}
