package io.swarmd.dispatcher;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How long a new leader waits for nodes to reconnect. Heartbeats are not replicated, so it waits for all nodes, and longer than
 * it does for a missed heartbeat: a node whose leader failed notices this only when a heartbeat remains unanswered, up to two
 * periods later. If one leader directly followed another, some nodes need less time:
 *
 * <ul>
 * <li>Managers connect through their own port within moments, and they also answer in Raft. One that does neither is down.
 * <li>A node that the former leader was waiting for, too, has been silent since then.
 * </ul>
 *
 * @param seamless whether there was a leader until a moment ago. If not, machines may still be starting, and agents wait longer
 *     between their attempts.
 */
record ReconnectGrace(ManagerGroup group, boolean seamless) {

  /** The longest time without a leader after which agents still reconnect quickly. */
  private static final Duration SEAMLESS = Duration.ofSeconds(10);

  static ReconnectGrace at(long nowNanos, ManagerGroup group) {
    Optional<Long> until = group.ledBeforeUntilNanos();
    return new ReconnectGrace(group, until.filter(end -> nowNanos - end <= SEAMLESS.toNanos()).isPresent());
  }

  /**
   * How long to wait for a node.
   *
   * @param normal for a node that may have been connected until a moment ago
   * @param minimum the time that a node needs to find the new leader
   */
  Duration timeout(Node node, Instant now, Duration normal, Duration minimum) {
    if (!seamless || node.getStatus().getState() != NodeStatus.State.UNKNOWN) {
      return normal;
    }
    Duration silent = Duration.between(WireTime.instant(node.getMeta().getUpdatedAt()), now);
    Duration left = silent.isNegative() ? normal : normal.minus(silent);
    return left.compareTo(minimum) < 0 ? minimum : left;
  }

  /** The managers that do not respond to this leader in Raft. */
  List<String> unreachableManagers() {
    return group.members().stream().filter(member -> !member.reachable()).map(Member::nodeId).toList();
  }
}
