package io.swarmd.swarmctl.service.progress;

import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.Service;
import io.swarmd.model.progress.ServiceProgress;

/** Formats the numbers of running and desired tasks, and the progress of jobs, like docker (control sheet, 18.2). */
public final class Replicas {

  private Replicas() {}

  public static String text(Service service, ServiceStatus status) {
    long running = status.getRunningTasks();
    return switch (service.getSpec().getModeCase()) {
      case REPLICATED -> running + "/" + Long.toUnsignedString(service.getSpec().getReplicated().getReplicas());
      case GLOBAL -> "global";
      case REPLICATED_JOB, GLOBAL_JOB -> running + "/" + status.getDesiredTasks()
          + " (" + status.getCompletedTasks() + "/" + ServiceProgress.completions(service, status) + " completed)";
      case MODE_NOT_SET -> "";
    };
  }

  /** Formats them like docker, with the number for global services, too, and with the limit per node. */
  public static String whole(Service service, ServiceStatus status) {
    long most = service.getSpec().getTask().getPlacement().getMaxReplicas();
    return (service.getSpec().hasGlobal() ? status.getRunningTasks() + "/" + status.getDesiredTasks()
        : text(service, status)) + (most == 0 ? "" : " (max " + Long.toUnsignedString(most) + " per node)");
  }
}
