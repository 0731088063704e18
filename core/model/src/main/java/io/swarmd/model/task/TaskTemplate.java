package io.swarmd.model.task;

import io.swarmd.api.Annotations;
import io.swarmd.api.Driver;
import io.swarmd.api.Endpoint;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.TaskGate;
import io.swarmd.model.log.PastTasks;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Creates tasks from the current version of a service (orchestration sheet, 2.5). All tasks of one template share its spec,
 * annotations, endpoint and status instances.
 */
public final class TaskTemplate {

  private static final String CREATED = "created";

  private final Task common;

  private TaskTemplate(Task common) {
    this.common = common;
  }

  /**
   * A template for tasks created at the given time.
   *
   * @param clusterLogDriver the cluster's default, used when the service names no log driver
   */
  public static TaskTemplate of(Service service, Optional<Driver> clusterLogDriver, Instant now) {
    TaskSpec spec = service.getSpec().getTask();
    Task.Builder task = Task.newBuilder()
        .setServiceId(service.getId())
        .setTaskSet(service.getRollout().getServingSet())
        .setSpec(spec)
        .setServiceAnnotations(service.getSpec().getAnnotations())
        .setEndpoint(endpoint(service))
        .setWaitsForOthers(service.getWaitsForOthers())
        .setStatus(created(now));
    if (service.hasSpecVersion()) {
      task.setSpecVersion(service.getSpecVersion());
    }
    if (ServiceMode.of(service).job()) {
      task.setJobIteration(service.getJobStatus().getJobIteration());
    }
    if (spec.hasLogDriver()) {
      task.setLogDriver(spec.getLogDriver());
    } else {
      clusterLogDriver.ifPresent(task::setLogDriver);
    }
    return new TaskTemplate(task.build());
  }

  /** A template for another task that does the same as this one, whatever its service asks for now. */
  public static TaskTemplate again(Task old, Instant now) {
    Task.Builder task = Task.newBuilder()
        .setServiceId(old.getServiceId())
        .setTaskSet(old.getTaskSet())
        .setSpec(old.getSpec())
        .setServiceAnnotations(old.getServiceAnnotations())
        .setEndpoint(Endpoint.newBuilder().setSpec(old.getEndpoint().getSpec()))
        .setWaitsForOthers(old.getWaitsForOthers())
        .setStatus(created(now));
    if (old.hasSpecVersion()) {
      task.setSpecVersion(old.getSpecVersion());
    }
    if (old.hasJobIteration()) {
      task.setJobIteration(old.getJobIteration());
    }
    if (old.hasLogDriver()) {
      task.setLogDriver(old.getLogDriver());
    }
    TaskTemplate template = new TaskTemplate(task.build());
    return Optional.ofNullable(old.getAnnotations().getLabelsMap().get(PastTasks.TEAM)).map(template::ofTeam).orElse(template);
  }

  /** The same for a service of a team. Its tasks name the team, because their logs outlive the service. */
  public TaskTemplate ofTeam(String team) {
    return new TaskTemplate(common.toBuilder().setAnnotations(Annotations.newBuilder().putLabels(PastTasks.TEAM, team)).build());
  }

  /** The same for tasks whose nodes confirm that they have run for this long. */
  public TaskTemplate monitored(Duration period) {
    return period.isPositive() ? new TaskTemplate(common.toBuilder().setMonitor(WireTime.span(period)).build()) : this;
  }

  /** The same for tasks that must show that they are ready for traffic. */
  public TaskTemplate gated() {
    return new TaskTemplate(common.toBuilder().setGate(TaskGate.getDefaultInstance()).build());
  }

  private static TaskStatus created(Instant now) {
    return TaskStatus.newBuilder()
        .setState(TaskState.NEW).setTimestamp(WireTime.timestamp(now)).setMessage(CREATED).build();
  }

  private static Endpoint endpoint(Service service) {
    return service.getSpec().hasEndpoint()
        ? Endpoint.newBuilder().setSpec(service.getSpec().getEndpoint()).build() : Endpoint.getDefaultInstance();
  }

  /** Creates a task in the slot; for a slot on a node, the task gets that node. */
  public Task make(String id, Slot slot, TaskState desired) {
    return common.toBuilder()
        .setId(id).setSlot(slot.number()).setNodeId(slot.nodeId()).setDesiredState(desired).build();
  }
}
