package io.swarmd.simulation;

import java.time.Duration;

/**
 * An event in the simulated swarm.
 *
 * @param at time since the swarm was ready
 * @param what a description, such as {@code node worker-1 is DOWN}
 */
public record Event(Duration at, String what) {

  private static final double MILLIS_PER_SECOND = 1000;

  /** Returns text such as {@code 76.207 s: node worker-1 is DOWN}. */
  @Override
  public String toString() {
    return at.toMillis() / MILLIS_PER_SECOND + " s: " + what;
  }
}
