package io.swarmd.simulation;

import java.time.Duration;

/**
 * The task count of a service from a given time on.
 *
 * @param from time since the swarm was ready
 * @param running running tasks, whether the managers know it or not
 * @param wanted desired tasks; 0 for jobs
 */
public record TaskCount(Duration from, long running, long wanted) {

  /** Whether fewer tasks run than wanted. */
  public boolean isShort() {
    return running < wanted;
  }
}
