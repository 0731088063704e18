package io.swarmd.simulation.machine;

import java.time.Duration;

/**
 * The random behavior of tasks. Probabilities are between 0 and 1 and apply to each task or call. Durations are maximums; each
 * call takes a random part.
 *
 * @param reject that the preparation of a task fails for good
 * @param failTransiently that a call fails temporarily
 * @param failToStart that a task fails at its start
 * @param failBroken that a task with a broken image fails at its start
 * @param end that a task of a service ends by itself, with or without an error
 * @param lifetime how long such a task runs
 * @param work how long the task of a job runs
 * @param failWork that the task of a job fails
 */
public record TaskBehavior(
    Duration prepare, Duration start, Duration stop, double reject, double failTransiently, double failToStart,
    double failBroken, double end, Duration lifetime, Duration work, double failWork) {

  /** Tasks are slow to start and stop, and often fail. */
  public static final TaskBehavior ROUGH = new TaskBehavior(Duration.ofSeconds(3), Duration.ofSeconds(2),
      Duration.ofSeconds(12), 0.04, 0.05, 0.04, 0.6, 0.3, Duration.ofSeconds(90), Duration.ofSeconds(40), 0.3);
  /** Tasks never fail. They run until they are stopped; tasks of jobs run until they are done. */
  public static final TaskBehavior CALM = new TaskBehavior(Duration.ofSeconds(1), Duration.ofSeconds(1),
      Duration.ofSeconds(2), 0, 0, 0, 0, 0, Duration.ofSeconds(1), Duration.ofSeconds(5), 0);
}
