package io.swarmd.scheduler.filter;

import io.swarmd.api.Task;
import io.swarmd.model.resource.Available;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.scheduler.host.Host;

/** A job does not take room that a service waits for. */
public final class JobFilter implements Filter {

  public static boolean isJob(Task task) {
    return task.hasJobIteration() || Schedule.isSet(task.getServiceAnnotations());
  }

  public static boolean appliesTo(Task task) {
    return Available.asksForAny(Available.reservedBy(task.getSpec())) && isJob(task);
  }

  @Override
  public boolean passes(Host host) {
    return !host.isClosedToJobs();
  }

  @Override
  public String explain(int refusedNodes) {
    return Filter.onNodes("resources held for a pending service", refusedNodes);
  }
}
