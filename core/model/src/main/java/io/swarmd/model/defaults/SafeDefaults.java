package io.swarmd.model.defaults;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.loop.Backoff;
import io.swarmd.model.resource.Available;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.TaskTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.LongSupplier;

/** What a task gets where its spec leaves the choice open (docs/operate/node-pressure.md). Specs never store it. Pure. */
public final class SafeDefaults {

  /** For the driver json-file, which otherwise never deletes a line. */
  public static final Map<String, String> LOG_ROTATION = Map.of("max-size", "20m", "max-file", "5");
  /** Podman keeps one file, and empties it at the limit. */
  public static final Map<String, String> PODMAN_LOG_LIMIT = Map.of("max-size", "100m");

  private static final int MAX_OOM_SCORE = 1000;
  /** Tasks often crash for the first minute of a deploy, until their database is up. */
  private static final int FAILURES_BEFORE_BACKOFF = 10;
  private static final Backoff BACKOFF = new Backoff(RestartRule.DEFAULT_DELAY.multipliedBy(2), Duration.ofMinutes(2));
  private static final Duration STABLE_RUN = Duration.ofMinutes(1);

  private SafeDefaults() {}

  /** Whether the service or the cluster has chosen a log driver or options. */
  public static boolean configuresLogging(Task task) {
    return !task.getLogDriver().getName().isEmpty() || task.getLogDriver().getOptionsCount() > 0;
  }

  /**
   * The kernel adds this score to a process's share of the memory, in thousandths, and kills the highest. Subtracting the
   * reserved share selects the process that is farthest above its reservation. Negative scores would need privileges.
   *
   * @param nodeBytes the memory for all tasks; called only for a task with a reservation
   */
  public static OptionalInt oomScore(Task task, LongSupplier nodeBytes) {
    if (task.getSpec().getContainer().getOomScoreAdj() != 0 || RouteProxy.is(task)
        || ServiceOption.NO_OOM_SCORE.isOn(task.getServiceAnnotations())) {
      return OptionalInt.empty();
    }
    long reserved = Available.reservedBy(task.getSpec()).getMemoryBytes();
    double share = reserved <= 0 ? 0 : (double) reserved / Math.max(reserved, nodeBytes.getAsLong());
    return OptionalInt.of(Math.max(1, (int) (MAX_OOM_SCORE - MAX_OOM_SCORE * share)));
  }

  public static boolean backsOff(Task task) {
    return task.getEarlyFailures() > FAILURES_BEFORE_BACKOFF;
  }

  /** How long a replacement waits before it starts. */
  public static Duration restartDelay(Task task) {
    return backsOff(task) ? BACKOFF.after(task.getEarlyFailures() - FAILURES_BEFORE_BACKOFF)
        : RestartRule.of(task.getSpec()).delay();
  }

  /** An estimate: a task does not record when it started. */
  public static Duration lifetime(Task ended) {
    Instant created = TaskTime.made(ended);
    return Duration.between(created, TaskTime.of(ended).orElse(created)).minus(restartDelay(ended));
  }

  /**
   * Counts the failure of a task in its replacement, if it continues a crash loop. Clients fill in the default delay, so that
   * value is no choice. A policy with limited attempts ends the loop by itself.
   */
  public static Task withBackoff(Task replacement, Task ended) {
    RestartRule rule = RestartRule.of(ended.getSpec());
    TaskState state = ended.getStatus().getState();
    boolean loops = (state == TaskState.FAILED || state == TaskState.REJECTED) && lifetime(ended).compareTo(STABLE_RUN) < 0
        && rule.delay().equals(RestartRule.DEFAULT_DELAY) && !rule.counts() && replacement.getSpec().equals(ended.getSpec());
    return loops && !RouteProxy.is(ended) ? replacement.toBuilder().setEarlyFailures(ended.getEarlyFailures() + 1).build()
        : replacement;
  }
}
