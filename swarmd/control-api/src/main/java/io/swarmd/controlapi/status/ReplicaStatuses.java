package io.swarmd.controlapi.status;

import io.swarmd.api.HealthConfig;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.defaults.SafeDefaults;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusClock;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.rules.ReadinessGate;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Explains why a replica is not running steadily. Its service decides how severe that is. Pure. */
record ReplicaStatuses(ServiceSpec service, NodeFacts nodes, StatusClock clock) {

  /** How long a task may show no progress. */
  static final Duration START_GRACE_PERIOD = Duration.ofSeconds(30);

  /** Docker's default. Managers do not know the health check of an image. */
  private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(30);

  Optional<ObjectStatus.Builder> of(Replica replica) {
    Task task = replica.current();
    TaskReason reason = TaskReason.of(task);
    String error = reason.text();
    if (Replica.serves(task, nodes)) {
      return replica.failsRepeatedly() && !clock.hasReached(replica.recoveredAt()) ? Optional.of(failing(replica))
          : notReady(task);
    }
    if (nodes.down().contains(task.getNodeId()) && !TaskStates.terminal(task)) {
      return Optional.of(causedBy(task.getNodeId(),
          StateName.DEGRADED.with(Level.WARNING, "node " + nodes.name(task.getNodeId()) + " is down"))
          .setSince(task.getMeta().getUpdatedAt()));
    }
    if (!Replica.isLive(task)) {
      return replica.failures().isEmpty() ? Optional.empty() : Optional.of(failing(replica));
    }
    if (!error.isEmpty() && (TaskStates.unassigned(task) || reason.isWaiting())) {
      ObjectStatus.Builder pending = pending(replica, reason).setSince(task.getMeta().getCreatedAt());
      return Optional.of(!StatusRules.isProblem(pending) && replica.failsRepeatedly() ? failing(replica) : pending);
    }
    if (reason.is(ReasonCode.NOT_HEALTHY_YET)) {
      return Optional.of(StateName.UNHEALTHY.with(Level.WARNING, error).setTaskId(task.getId())
          .setSince(task.getMeta().getCreatedAt()).setNextStep(inspect(task)));
    }
    return Optional.of(replica.failures().isEmpty() || isBlocked(replica) ? starting(task) : failing(replica));
  }

  private Optional<ObjectStatus.Builder> notReady(Task task) {
    if (!task.hasGate()) {
      return Optional.empty();
    }
    String subject = "a task on " + nodes.name(task.getNodeId());
    ObjectStatus.Builder status = ReadinessGate.isPending(task)
        ? StateName.STARTING.with(Level.PROGRESS, subject + " is not ready for traffic yet")
        : StateName.DEGRADED.with(Level.WARNING, subject + " gets no traffic, as it " + task.getGate().getProblem())
            .setNextStep(NextStep.READ_LOGS.text(service.getAnnotations().getName()));
    return Optional.of(status.setTaskId(task.getId()).setSince(task.getMeta().getCreatedAt()));
  }

  /** What holds up the current task says more than the end of the last one, unless that is part of a crash loop. */
  private static boolean isBlocked(Replica replica) {
    TaskStatus status = replica.current().getStatus();
    return status.getState() == TaskState.PREPARING && !status.getErr().isEmpty() && !replica.failsRepeatedly();
  }

  private ObjectStatus.Builder failing(Replica replica) {
    Task failed = replica.failures().getFirst();
    ObjectStatus.Builder status = failureState(replica).with(Level.WARNING, backoff(replica) + replica.lastFailure())
        .setSince(WireTime.timestamp(Replica.time(replica.failures().getLast())));
    if (TaskReason.of(failed).is(ReasonCode.RUNTIME_FAILED)) {
      return causedBy(failed.getNodeId(), NextStep.CHECK_ENGINE, status);
    }
    if (TaskReason.of(failed).is(ReasonCode.NODE_OUT_OF_MEMORY)) {
      return causedBy(failed.getNodeId(), NextStep.FREE_MEMORY, status).setTaskId(failed.getId())
          .setReason(ProblemRules.line("killed because node " + nodes.name(failed.getNodeId()) + " ran out of memory"));
    }
    if (failed.getStatus().getState() == TaskState.REJECTED) {
      return status.setCause(StatusRules.causedByError(status.getReason())).setAction("edit")
          .setNextStep(NextStep.CHECK_IMAGE.text(nodes.name(failed.getNodeId())));
    }
    status.setTaskId(failed.getId());
    if (TaskReason.of(failed).is(ReasonCode.OUT_OF_MEMORY)) {
      return status.setAction("edit")
          .setNextStep(NextStep.RAISE_MEMORY_LIMIT.text(service.getAnnotations().getName()));
    }
    return status.setAction(StateName.FAILED.isStateOf(status) ? "restart" : "")
        .setNextStep(NextStep.READ_LOGS.text(service.getAnnotations().getName()));
  }

  private static String backoff(Replica replica) {
    Duration delay = SafeDefaults.restartDelay(replica.current());
    return delay.equals(RestartRule.of(replica.current().getSpec()).delay()) ? ""
        : "restarts wait " + Durations.format(delay) + "; ";
  }

  private static StateName failureState(Replica replica) {
    if (!Replica.isLive(replica.current()) && !awaitsReplacement(replica.current())) {
      return StateName.FAILED;
    }
    if (replica.failedHealthCheck()) {
      return StateName.UNHEALTHY;
    }
    return replica.failsRepeatedly() ? StateName.CRASH_LOOP : StateName.RESTARTING;
  }

  /** The orchestrator has not reacted to its exit yet. */
  private static boolean awaitsReplacement(Task ended) {
    return TaskStates.wanted(ended) && RestartRule.of(ended.getSpec()).condition() != RestartPolicy.RestartCondition.NONE;
  }

  private ObjectStatus.Builder pending(Replica replica, TaskReason reason) {
    String error = reason.text();
    Task task = replica.current();
    ObjectStatus.Builder status = StateName.PENDING.with(Level.WARNING, error);
    if (reason.isHeldByBackupOrRestore()) {
      // A backup that fails or is overdue is a problem of its volume.
      return status.setLevel(Level.PROGRESS);
    }
    Optional<String> down = nodes.blocking(nodes.down(), task, reason).or(() -> replica.lostNode(nodes));
    if (down.isPresent()) {
      return causedBy(down.get(), status);
    }
    Optional<String> full = nodes.fullNodeBlocking(task, reason, replica.nodeWithData(service));
    if (full.isPresent()) {
      return causedBy(full.get(), NextStep.FREE_DISK_SPACE, status);
    }
    if (reason.isWaiting() && !VolumeChecks.blocks(task) && nodes.blocking(nodes.inactive(), task, reason).isEmpty()
        && !clock.hasReached(TaskTime.made(task).plus(START_GRACE_PERIOD))) {
      return status.setLevel(Level.PROGRESS);
    }
    String dependency = reason.blocker().getService();
    if (!dependency.isEmpty()) {
      return status.setCause(StatusRules.causedByService(dependency))
          .setNextStep(NextStep.CHECK_DEPENDENCY.text(dependency));
    }
    // Services that ask for different amounts lack the same resource.
    String cause = reason.is(ReasonCode.NO_RESOURCES) ? error.replaceAll("[\\d.]+( [KMGT]iB)?", "") : error;
    // A group shows one next step, which must not move another member away from its data.
    String dataNode = reason.isWaiting() ? "" : replica.nodeWithData(service).orElse("");
    return status.setCause(StatusRules.causedByError(cause + dataNode)).setNextStep(placementAdvice(replica, reason));
  }

  /** The drained or paused node for whose lack the replica is pending. */
  Optional<String> nodeToActivate(Replica replica) {
    Task task = replica.current();
    TaskReason reason = TaskReason.of(task);
    Optional<String> withData = replica.nodeWithData(service).filter(nodes::isUp);
    return withData.isPresent() ? withData.filter(nodes.inactive()::contains)
        : nodes.blocking(nodes.inactive(), task, reason).filter(_ -> reason.isWaiting()).or(nodes::firstIfAllAreInactive);
  }

  /** It never leads away from the replica's data. */
  private String placementAdvice(Replica replica, TaskReason reason) {
    Task task = replica.current();
    Optional<String> withData = replica.nodeWithData(service).filter(nodes::isUp);
    Optional<String> inactive = nodeToActivate(replica);
    if (inactive.isPresent()) {
      return NextStep.ACTIVATE_NODE.text(nodes.name(inactive.get()));
    }
    Optional<String> node = withData.map(nodes::name);
    return switch (reason.code()) {
      case NO_RESOURCES -> node.map(NextStep.MAKE_ROOM_FOR_DATA::text).orElseGet(NextStep.LOWER_RESERVATIONS::text);
      case CONSTRAINTS_UNMET -> node.map(NextStep.MATCH_NODE_WITH_DATA::text).orElseGet(NextStep.CHANGE_CONSTRAINTS::text);
      default -> inspect(task);
    };
  }

  private ObjectStatus.Builder causedBy(String nodeId, ObjectStatus.Builder status) {
    return causedBy(nodeId, NextStep.BRING_NODE_BACK, status);
  }

  private ObjectStatus.Builder causedBy(String nodeId, NextStep next, ObjectStatus.Builder status) {
    return status.setCause(StatusRules.causedByNode(nodeId)).setNextStep(next.text(nodes.name(nodeId)));
  }

  private ObjectStatus.Builder starting(Task task) {
    String place = task.getNodeId().isEmpty() ? "" : " on " + nodes.name(task.getNodeId());
    if (task.getStatus().getState() == TaskState.RUNNING) {
      return StateName.RESTARTING.with(Level.WARNING, "a task" + place + " has stopped serving").setTaskId(task.getId())
          .setSince(WireTime.timestamp(Replica.time(task))).setNextStep(inspect(task));
    }
    String state = task.getStatus().getState().name();
    String note = ShownTask.error(task, _ -> false, clock.now());
    String step = state.charAt(0) + state.substring(1).toLowerCase(Locale.ROOT) + place + (note.isEmpty() ? "" : ": " + note);
    ObjectStatus.Builder status = clock.hasReached(Replica.time(task).plus(START_GRACE_PERIOD).plus(expectedWait(task)))
        ? StateName.STARTING.with(Level.WARNING, "a task is stuck in " + step).setNextStep(inspect(task))
        : StateName.STARTING.with(Level.PROGRESS, "a task is in state " + step);
    return status.setSince(task.getMeta().getCreatedAt()).setTaskId(TaskStates.mayHaveOutput(task) ? task.getId() : "");
  }

  /** For the first health check, or for the task that it replaces. */
  private static Duration expectedWait(Task task) {
    HealthConfig check = task.getSpec().getContainer().getHealthcheck();
    Duration interval = WireTime.duration(check.getInterval());
    return switch (task.getStatus().getState()) {
      case STARTING -> WireTime.duration(check.getStartPeriod()).plus(interval.isPositive() ? interval : HEALTH_INTERVAL);
      case READY -> ShownTask.grace(task).plus(task.getEarlyFailures() > 0 ? SafeDefaults.restartDelay(task) : Duration.ZERO);
      default -> Duration.ZERO;
    };
  }

  private static String inspect(Task task) {
    return NextStep.INSPECT_TASK.text(task.getId());
  }
}
