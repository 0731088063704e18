package io.swarmd.dispatcher.network;

import io.swarmd.dispatcher.assignment.PaceLimits;
import java.time.Duration;

/**
 * Limits for network updates.
 *
 * @param pace limits the message rate to one node; urgent changes, such as the end of a task that it sends packets to, do not
 *     wait
 * @param messageBytes larger updates are split into messages of about this size
 */
public record NetworkLimits(PaceLimits pace, int messageBytes) {

  public static NetworkLimits standard() {
    return new NetworkLimits(new PaceLimits(Duration.ofMillis(100), Integer.MAX_VALUE), 256 << 10);
  }
}
