package io.swarmd.simulation.storage;

import java.time.Duration;

/**
 * The delays and failure rates of simulated storage. Probabilities apply to each call.
 *
 * @param delay the longest that a call takes; each takes a random part
 * @param late that a call takes up to {@link #lateness} instead
 * @param fail that a call fails without any effect
 * @param loseResponse that a call has its effect, but is never answered
 */
public record StorageBehavior(Duration delay, double late, Duration lateness, double fail, double loseResponse) {

  public static final StorageBehavior GOOD = new StorageBehavior(Duration.ofMillis(500), 0, Duration.ZERO, 0, 0);
  public static final StorageBehavior ROUGH =
      new StorageBehavior(Duration.ofSeconds(3), 0.05, Duration.ofMinutes(5), 0.1, 0.05);
}
