package io.swarmd.dispatcher.network;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkEndpoint.Standby;
import io.swarmd.store.rules.ReadinessGate;

/**
 * Decides which tasks of a service get its traffic, and which resolve as {@code next.NAME}. Only blue-green updates make more
 * than one set of tasks.
 *
 * @param next 0 while no version waits for its promotion
 */
record TaskSets(long serving, long next) {

  /** Of all other services: their tasks are in set 0. */
  static final TaskSets ONE = new TaskSets(0, 0);

  static TaskSets of(Service service) {
    return new TaskSets(service.getRollout().getServingSet(), service.getRollout().getNextSet());
  }

  Standby standby(Task task) {
    if (task.getTaskSet() == serving) {
      return ReadinessGate.isClosedForMove(task) ? Standby.NEXT : Standby.NONE;
    }
    return next != 0 && task.getTaskSet() == next ? Standby.NEXT : Standby.KEPT;
  }

  boolean isSuperseded(Task task) {
    return task.getTaskSet() < serving;
  }
}
