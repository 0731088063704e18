package io.swarmd.dispatcher;

import io.swarmd.dispatcher.assignment.PaceLimits;
import io.swarmd.model.node.Heartbeats;
import java.time.Duration;

/**
 * The dispatcher's constants (dispatch sheet, section 0).
 *
 * @param defaultHeartbeat the heartbeat period if the cluster does not set one
 * @param graceMultiplier number of periods without a heartbeat after which a registered node is down
 * @param unknownGraceMultiplier the same for nodes that have not contacted this leader yet
 * @param registrationWindow the time in which registrations of a node are counted; zero disables the limit
 * @param registrationLimit maximum number of registrations within the window
 * @param orphanAfter how long a node must be down before its tasks are orphaned
 * @param assignments limits the rate of assignment messages
 */
public record DispatcherSettings(
    Duration defaultHeartbeat,
    int graceMultiplier,
    int unknownGraceMultiplier,
    Duration registrationWindow,
    int registrationLimit,
    Duration orphanAfter,
    PaceLimits assignments) {

  /** The values used outside tests. */
  public static DispatcherSettings standard() {
    return new DispatcherSettings(Heartbeats.DEFAULT_PERIOD, 3, 6, Duration.ofSeconds(8), 3, Duration.ofHours(24),
        new PaceLimits(Duration.ofMillis(20), 100, 8));
  }
}
