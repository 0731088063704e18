package io.swarmd.controlapi.forward;

import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The calls that are being forwarded, with their leaders. A leader whose machine died closes no connection: nodes would notice
 * after a missed heartbeat, some 10 s later, and users only after a timeout. So these calls are notified as soon as another
 * manager leads. Thread-safe.
 */
final class PendingRelays {

  /** A call that is being forwarded. */
  interface Relay {

    /** Called when another manager has become leader. */
    void onLeaderChange();
  }

  private final ManagerGroup managers;
  /** The leader's raft id for each relay. */
  private final Map<Relay, Long> open = new ConcurrentHashMap<>();

  PendingRelays(ManagerGroup managers) {
    this.managers = managers;
    managers.onChange(this::notifyLeaderChange);
  }

  void add(Relay relay, Member leader) {
    open.put(relay, leader.raftId());
    managers.leader().ifPresent(now -> check(relay, leader.raftId(), now));
  }

  void remove(Relay relay) {
    open.remove(relay);
  }

  private void notifyLeaderChange() {
    if (!open.isEmpty()) {
      managers.leader().ifPresent(now -> open.forEach((relay, raftId) -> check(relay, raftId, now)));
    }
  }

  private static void check(Relay relay, long raftId, Member now) {
    if (raftId != now.raftId()) {
      relay.onLeaderChange();
    }
  }
}
