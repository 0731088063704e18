package io.swarmd.agent.lease;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Kills a task at a deadline even if the agent has died or hangs. Called on the worker's loop. */
public interface Watchdog {

  /** For tasks that end with the agent's process. */
  Watchdog NONE = (_, _, _) -> CompletableFuture.completedFuture(null);

  /**
   * Sets the task's deadline, replacing an earlier one, also that of an earlier agent.
   *
   * @param containerId empty if the task has no container
   * @return completes, on any thread, once the deadline is in force; fails if it cannot be enforced
   */
  CompletableFuture<Void> killAfter(String taskId, String containerId, Duration delay);

  /** Whether the task still ran at its deadline, also under an earlier agent. May be called on any thread. */
  default boolean hasKilled(String taskId) {
    return false;
  }

  /** Deletes the record for {@link #hasKilled}. */
  default void forgetKill(String taskId) {}
}
