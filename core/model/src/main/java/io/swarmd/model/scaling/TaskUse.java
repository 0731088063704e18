package io.swarmd.model.scaling;

import java.time.Duration;
import java.util.Optional;

/** Provides the resource usage of autoscaled services' tasks. Thread-safe; it does not block. */
@FunctionalInterface
public interface TaskUse {

  /**
   * An unmeasured value is NaN.
   *
   * @param cpus 1 is one CPU
   * @param requests per second, from proxies
   */
  record Use(double cpus, double memoryBytes, double requests) {

    public Use(double cpus, double memoryBytes) {
      this(cpus, memoryBytes, Double.NaN);
    }
  }

  /**
   * The mean of the last 30 s or so; empty if the task has no recent values.
   *
   * @param within older values are left out
   */
  Optional<Use> of(String taskId, Duration within);
}
