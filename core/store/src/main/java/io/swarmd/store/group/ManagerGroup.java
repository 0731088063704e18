package io.swarmd.store.group;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The voting managers. Any thread may call. Only the leader makes changes, one at a time; a failed change has an exception whose
 * message gives the reason, and may be retried.
 */
public interface ManagerGroup {

  /**
   * A manager.
   *
   * @param raftId assigned when it joined, never reused
   * @param address host:port of its remote API
   * @param reachable whether the leader has heard from it lately; without a leader, whether it answered the last probe (a
   *     follower that has a leader reports true)
   */
  record Member(long raftId, String nodeId, String address, boolean leader, boolean reachable) {}

  /** The committed members, this one included; empty before this manager has joined. */
  List<Member> members();

  /** This manager's own raft id; 0 before it has joined. */
  long ownRaftId();

  /** The current leader, as far as this manager knows. */
  Optional<Member> leader();

  /** Since when there has been no known leader (monotonic, nanoseconds of the environment); empty while there is one. */
  Optional<Long> leaderlessSinceNanos();

  /**
   * When the previous leadership ended (monotonic, nanoseconds of the environment); empty when this manager has seen none since
   * it started.
   */
  default Optional<Long> ledBeforeUntilNanos() {
    return Optional.empty();
  }

  /** The listener is called when members or leader change, on any thread; it must read the new state itself. */
  void onChange(Runnable listener);

  /** Adds a voter once it has caught up. The new member must be listening already, with an empty log. */
  CompletableFuture<Void> add(Member member);

  CompletableFuture<Void> remove(long raftId);

  /** Records a member's new address. */
  CompletableFuture<Void> updateAddress(long raftId, String address);

  CompletableFuture<Void> transferLeadership(long raftId);
}
