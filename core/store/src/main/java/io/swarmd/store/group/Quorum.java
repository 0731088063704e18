package io.swarmd.store.group;

import io.swarmd.store.group.ManagerGroup.Member;
import java.util.List;

/** Whether the managers keep their quorum without one of them (orchestration sheet, 15.3; identity sheet, 13.7). */
public final class Quorum {

  private Quorum() {}

  /** Whether the other reachable managers are a majority of all current members. The calling manager counts as reachable. */
  public static boolean survivesWithout(List<Member> members, long raftId, long ownRaftId) {
    long reachable = members.stream()
        .filter(member -> member.raftId() != raftId)
        .filter(member -> member.reachable() || member.raftId() == ownRaftId)
        .count();
    return reachable >= (members.size() - 1) / 2 + 1;
  }
}
