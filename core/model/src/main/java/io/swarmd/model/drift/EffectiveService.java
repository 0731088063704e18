package io.swarmd.model.drift;

import io.swarmd.api.Annotations;
import io.swarmd.api.GlobalJob;
import io.swarmd.api.JobStatus;
import io.swarmd.api.Placement;
import io.swarmd.api.ReplicatedJob;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.Version;
import io.swarmd.api.v1.ScheduledRuns;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.startorder.StartOrder;

/**
 * The service as its tasks should run it now. It differs from the spec while the service is stopped, or if it has a schedule:
 * then it is a job with the settings that its last run began with (docs/reference/orchestration/nodes-order-and-schedules.md,
 * section 21). Pure.
 */
public final class EffectiveService {

  /** No node has this id. */
  private static final String NOWHERE = "node.id==none";
  /** No task has this iteration, so all existing ones are removed. */
  private static final Version NO_RUN = Version.newBuilder().setIndex(-1).build();

  private EffectiveService() {}

  /** Never store the result: it is for decisions about tasks. Idempotent. */
  public static Service of(Service service) {
    boolean scheduled = isScheduled(service);
    if (isStopped(service.getSpec()) || scheduled && !service.getScheduledRuns().hasRun()) {
      return idle(service);
    }
    ScheduledRuns runs = service.getScheduledRuns();
    if (!scheduled) {
      return service;
    }
    Service.Builder run = service.toBuilder().setSpec(runs.getRun()).setSpecVersion(runs.getRunVersion());
    if (isRunOutdated(service)) {
      // Its tasks may finish, but the old spec is not retried.
      run.getSpecBuilder().getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
      run.getScheduledRunsBuilder().setRun(run.getSpec());
    }
    return run.build();
  }

  /** Whether an update has changed what tasks run, since the last run began. */
  public static boolean isRunOutdated(Service service) {
    ServiceSpec run = service.getScheduledRuns().getRun();
    return service.getScheduledRuns().hasRun() && !service.getSpecVersion().equals(service.getScheduledRuns().getRunVersion())
        && (!taskOfRun(service).toBuilder().setForceUpdate(run.getTask().getForceUpdate()).build().equals(run.getTask())
            || KnownLabels.replaceTask(service.getSpec(), run.getAnnotations()));
  }

  private static TaskSpec taskOfRun(Service service) {
    TaskSpec task = service.getSpec().getTask();
    return ServiceMode.of(service).job() || RestartRule.of(task).condition() != RestartCondition.ANY ? task
        : task.toBuilder().setRestart(task.getRestart().toBuilder().setCondition(RestartCondition.NONE)).build();
  }

  public static boolean isStopped(ServiceSpec spec) {
    return ServiceOption.STOPPED.isOn(spec);
  }

  /**
   * Whether the service runs by its schedule alone, and managers start it. The labels of swarm-cronjob count only once the
   * service has a record of runs, which it does not get while some manager ignores these labels.
   */
  public static boolean isScheduled(Service service) {
    Annotations labels = service.getSpec().getAnnotations();
    return Schedule.usesHelperLabels(labels) ? service.hasScheduledRuns() && !service.getScheduledRuns().getLeftToHelper()
        : Schedule.isSet(labels) && !service.getScheduledRuns().getLeftToHelper();
  }

  /** Gives a service with the labels of swarm-cronjob an empty record of runs, so that no task starts before its time. */
  public static Service.Builder withRuns(Service.Builder service) {
    return Schedule.usesHelperLabels(service.getSpec().getAnnotations()) && !service.hasScheduledRuns()
        ? service.setScheduledRuns(ScheduledRuns.getDefaultInstance()) : service;
  }

  private static Service idle(Service service) {
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    boolean job = ServiceMode.of(service).job() || isScheduled(service);
    switch (ServiceMode.of(service)) {
      case REPLICATED, REPLICATED_JOB -> {
        if (job) {
          spec.setReplicatedJob(ReplicatedJob.getDefaultInstance());
        } else {
          spec.setReplicated(ReplicatedService.getDefaultInstance());
        }
      }
      case GLOBAL, GLOBAL_JOB -> {
        spec.getTaskBuilder().setPlacement(Placement.newBuilder().addConstraints(NOWHERE));
        if (job) {
          spec.setGlobalJob(GlobalJob.getDefaultInstance());
        }
      }
      case UNSET -> { }
    }
    Service.Builder resting = service.toBuilder().setSpec(spec);
    if (job) {
      resting.setJobStatus(service.getJobStatus().toBuilder().setJobIteration(NO_RUN));
    }
    return resting.build();
  }

  private static JobStatus.Builder next(JobStatus last) {
    return last.toBuilder().setJobIteration(Version.newBuilder().setIndex(last.getJobIteration().getIndex() + 1));
  }

  /**
   * Starts a run with the current spec. Tasks of a non-job service also run to completion, and are replaced only if its restart
   * policy is {@code on-failure}.
   */
  public static Service.Builder begin(Service service, Schedule schedule) {
    ServiceSpec.Builder run = service.getSpec().toBuilder().setTask(taskOfRun(service));
    switch (ServiceMode.of(service)) {
      case REPLICATED -> {
        long tasks = schedule.replicas().orElse(service.getSpec().getReplicated().getReplicas());
        run.setReplicatedJob(ReplicatedJob.newBuilder().setMaxConcurrent(tasks).setTotalCompletions(tasks));
      }
      case GLOBAL -> run.setGlobalJob(GlobalJob.getDefaultInstance());
      case REPLICATED_JOB, GLOBAL_JOB, UNSET -> { }
    }
    Service.Builder begun = service.toBuilder().setJobStatus(next(service.getJobStatus()))
        .setWaitsForOthers(!StartOrder.of(service.getSpec().getAnnotations()).isEmpty());
    begun.getScheduledRunsBuilder().setRun(run).setRunVersion(service.getSpecVersion());
    return begun;
  }
}
