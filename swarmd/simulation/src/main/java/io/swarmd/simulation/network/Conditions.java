package io.swarmd.simulation.network;

import java.time.Duration;

/**
 * The quality of the network. Probabilities apply to each message.
 *
 * @param delay maximum delay of a normal message
 * @param late probability of a late message
 * @param lateness maximum delay of a late message
 * @param lose probability that a message is lost; a stream then delivers nothing more until one end closes it
 * @param repeat probability that a message arrives twice
 * @param stall probability that a stream accepts no message for a moment
 */
public record Conditions(
    Duration delay, double late, Duration lateness, double lose, double repeat, double stall) {

  public static final Conditions GOOD =
      new Conditions(Duration.ofMillis(2), 0, Duration.ZERO, 0, 0, 0);
  public static final Conditions BAD =
      new Conditions(Duration.ofMillis(60), 0.05, Duration.ofSeconds(8), 0.02, 0.05, 0.05);
}
