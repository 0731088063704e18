package io.swarmd.model.loss;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.release.Release;
import io.swarmd.model.service.NodeLoss;
import java.time.Duration;

/** The times by which a node and the managers agree that a task has ended, without talking to each other. */
public final class AtMostOne {

  /** How long a node keeps an at-most-one task after the moment when managers would mark it as down. */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(15);
  private static final int MISSED_HEARTBEATS = 3;
  private static final Duration KILL_MARGIN = Duration.ofSeconds(5);

  private AtMostOne() {}

  /** Whether the node stops the task by itself. Docker Engines do not, so replacements wait for them. */
  public static boolean isStoppedBy(Node node, Task task) {
    return NodeLoss.of(task) == NodeLoss.AT_MOST_ONE && Release.isSupported(node);
  }

  /** How long an at-most-one task may run after its node has sent a heartbeat that was answered with this period. */
  public static Duration lease(Duration heartbeatPeriod) {
    return RECONNECT_TIME.plus(heartbeatPeriod.multipliedBy(MISSED_HEARTBEATS));
  }

  /**
   * How long after its node is marked as down an at-most-one task has ended, without its stop grace period. A new leader marks a
   * manager one period earlier than other nodes, and its predecessor may have answered one more heartbeat.
   */
  public static Duration stoppedAfter(Duration heartbeatPeriod) {
    return RECONNECT_TIME.plus(heartbeatPeriod.multipliedBy(2)).plus(KILL_MARGIN);
  }
}
