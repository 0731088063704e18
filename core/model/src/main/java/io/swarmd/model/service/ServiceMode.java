package io.swarmd.model.service;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;

/** The mode of a service. */
public enum ServiceMode {
  /** A number of tasks in numbered slots. */
  REPLICATED,
  /** One task on every eligible node. */
  GLOBAL,
  /** A number of tasks that run to completion. */
  REPLICATED_JOB,
  /** One task on every node, run to completion. */
  GLOBAL_JOB,
  /** The service has no mode; no tasks are created for it. */
  UNSET;

  public static ServiceMode of(Service service) {
    return of(service.getSpec());
  }

  public static ServiceMode of(ServiceSpec spec) {
    return switch (spec.getModeCase()) {
      case REPLICATED -> REPLICATED;
      case GLOBAL -> GLOBAL;
      case REPLICATED_JOB -> REPLICATED_JOB;
      case GLOBAL_JOB -> GLOBAL_JOB;
      case MODE_NOT_SET -> UNSET;
    };
  }

  /** Whether the tasks run to completion rather than forever. */
  public boolean job() {
    return this == REPLICATED_JOB || this == GLOBAL_JOB;
  }

  /** Whether there is a task on every eligible node. */
  public boolean everyNode() {
    return this == GLOBAL || this == GLOBAL_JOB;
  }
}
