package io.swarmd.simulation;

import java.time.Duration;

/**
 * The number of tasks that a service had from a certain time on.
 *
 * @param from time since the swarm was ready
 * @param running tasks that run, whether the managers know it or not
 * @param wanted tasks that the service asks for; 0 for jobs
 */
public record TaskCount(Duration from, long running, long wanted) {

  /** Whether fewer tasks run than wanted. */
  public boolean isShort() {
    return running < wanted;
  }
}
