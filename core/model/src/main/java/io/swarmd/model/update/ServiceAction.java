package io.swarmd.model.update;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.rollout.ServingVersion;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Commands that clients express as a change of a service's spec. Pure. */
public enum ServiceAction {
  RESTART, RUN, PROMOTE;

  /** Why the command does not apply to the service; empty if it does. */
  public Optional<String> rejection(Service service) {
    String name = service.getSpec().getAnnotations().getName();
    if (this == PROMOTE && ServingVersion.isPrevious(service)) {
      return Optional.of("service " + name + " is being deployed with its stack: managers promote the new version once it works");
    }
    if (this == PROMOTE) {
      return service.getRollout().hasTrial() ? Optional.empty()
          : Optional.of("no version of service " + name + " is awaiting promotion");
    }
    if (EffectiveService.isStopped(service.getSpec())) {
      return Optional.of("service " + name + " is stopped: start it with 'service start'");
    }
    boolean runsToCompletion = ServiceMode.of(service).job() || EffectiveService.isScheduled(service);
    if (this == RESTART && runsToCompletion) {
      return Optional.of("service " + name + " runs to completion: 'service run' runs it again");
    }
    if (this == RUN && !runsToCompletion) {
      return Optional.of("service " + name + " is not a job and has no schedule: 'service restart' replaces "
          + "its tasks, and 'service run " + name + " -- COMMAND' runs a command");
    }
    return Optional.empty();
  }

  /** Why a run that is requested now would be skipped. */
  public static Optional<String> overlapRejection(Service service, LongSupplier runningTasks) {
    return Schedule.of(service.getSpec().getAnnotations())
        .filter(schedule -> !schedule.replaces() && runningTasks.getAsLong() > 0)
        .map(_ -> "service " + service.getSpec().getAnnotations().getName() + " is still running; the label " + Schedule.OVERLAP
            + "=replace lets a new run stop the previous one");
  }

  public void applyTo(ServiceSpec.Builder spec) {
    if (this == PROMOTE) {
      spec.getAnnotationsBuilder().putLabels(RolloutPolicy.PROMOTE, "true");
    } else {
      spec.getTaskBuilder().setForceUpdate(spec.getTask().getForceUpdate() + 1);
    }
  }
}
