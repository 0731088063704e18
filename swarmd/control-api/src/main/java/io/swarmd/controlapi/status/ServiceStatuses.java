package io.swarmd.controlapi.status;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Annotations;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.model.schedule.PlannedTimes;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusClock;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateOutcome;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The status of a service. Pure. */
public final class ServiceStatuses {

  /**
   * What the status depends on, apart from the time.
   *
   * @param tasks all of the service, also those that have ended
   * @param commands the record of its scheduled commands
   * @param history the record of its versions
   */
  public record Input(Service service, List<Task> tasks, Optional<Resource> commands, Optional<Resource> history,
      NodeFacts nodes) {}

  /** Of replicas with different troubles, the one that explains most speaks for the service. */
  private static final List<String> PRECEDENCE = Stream.of(StateName.UNHEALTHY, StateName.CRASH_LOOP, StateName.FAILED,
      StateName.PENDING, StateName.DEGRADED, StateName.RESTARTING, StateName.STARTING).map(StateName::toString).toList();
  private static final Comparator<ObjectStatus.Builder> BY_PRECEDENCE =
      Comparator.comparingInt(ObjectStatus.Builder::getLevelValue).reversed()
          .thenComparing(status -> PRECEDENCE.indexOf(status.getState()))
          .thenComparing(status -> WireTime.instant(status.getSince()));

  private final Input input;
  private final StatusClock clock;
  private final Service service;
  private final Annotations labels;
  private final ServiceMode mode;
  private final boolean isJob;
  private final List<Replica> replicas;
  private final long running;
  private final long completed;
  private final long desired;

  private ServiceStatuses(Input input, StatusClock clock) {
    this.input = input;
    this.clock = clock;
    this.service = EffectiveService.of(input.service());
    this.labels = input.service().getSpec().getAnnotations();
    this.mode = ServiceMode.of(service);
    this.isJob = mode.job() || Schedule.isSet(labels);
    this.replicas = replicasOf(service.getRollout().getServingSet());
    this.running = replicas.stream().filter(replica -> replica.isServing(input.nodes())).count();
    this.completed = replicas.stream().map(Replica::current).filter(isJob ? TaskStates::completed : Completion::isFinal).count();
    this.desired = switch (mode) {
      case REPLICATED -> service.getSpec().getReplicated().getReplicas();
      case REPLICATED_JOB -> service.getSpec().getReplicatedJob().getTotalCompletions();
      case GLOBAL, GLOBAL_JOB, UNSET -> completed + replicas.stream().filter(this::isExpectedOnItsNode).count();
    };
  }

  /** @param previous the status a moment ago. It knows when a state began whose first tasks have been removed since. */
  public static ObjectStatus of(Input input, Optional<ObjectStatus> previous, StatusClock clock) {
    return new ServiceStatuses(input, clock).status(previous);
  }

  private List<Replica> replicasOf(long set) {
    return Replica.of(input.tasks().stream().filter(task -> task.getTaskSet() == set
        && (!mode.job() || task.getJobIteration().equals(service.getJobStatus().getJobIteration()))), mode, isJob);
  }

  private boolean isExpectedOnItsNode(Replica replica) {
    Task task = replica.current();
    return Replica.isLive(task) || (!replica.failures().isEmpty()
        && (isJob || (input.nodes().isUp(task.getNodeId()) && task.getSpecVersion().equals(service.getSpecVersion()))));
  }

  private ObjectStatus status(Optional<ObjectStatus> previous) {
    ObjectStatus.Builder status = state().setKind(StatusRules.SERVICE).setId(service.getId()).setServiceId(service.getId())
        .setName(labels.getName()).setStack(Stack.of(labels)).setRunning((int) (isJob ? completed : running + completed))
        .setDesired((int) Math.min(desired, Integer.MAX_VALUE));
    previous.filter(last -> last.hasSince() && last.getState().equals(status.getState()))
        .filter(last -> StatusRules.isProblem(last) && StatusRules.isProblem(status))
        .ifPresent(last -> status.setSince(last.getSince()));
    Schedule.of(labels).ifPresent(schedule -> addSchedule(schedule, status));
    if (!StatusRules.isProblem(status)) {
      return status.build();
    }
    if (OneOff.is(input.service().getSpec())) {
      // The user who runs the command sees its result.
      return status.setLevel(Level.IDLE).clearCause().clearAction().build();
    }
    boolean lostNode = status.getCause().startsWith(StatusRules.NODE);
    if (!lostNode && !lacksActiveNode(status)) {
      adviseRollback(status);
    }
    // While other tasks run, the node's alert says it all.
    return (lostNode && StateName.DEGRADED.isStateOf(status) ? status : withAlert(status)).build();
  }

  private boolean lacksActiveNode(ObjectStatus.Builder status) {
    ReplicaStatuses rules = new ReplicaStatuses(service.getSpec(), input.nodes(), clock);
    return StateName.PENDING.isStateOf(status) && replicas.stream()
        .anyMatch(replica -> TaskStates.unassigned(replica.current()) && rules.nodeToActivate(replica).isPresent());
  }

  private void adviseRollback(ObjectStatus.Builder status) {
    Instant since = WireTime.instant(status.getSince());
    boolean tasksFail = !isJob && PRECEDENCE.contains(status.getState());
    if (tasksFail && UpdateStatuses.isToBlame(service, since)) {
      UpdateStatuses.suggestRollback(input, status);
    } else if (UpdateOutcome.of(service) == UpdateOutcome.ROLLBACK_FAILED
        || (tasksFail && UpdateStatuses.isToBlameDespiteRestarts(input, since))) {
      UpdateStatuses.suggestLastGood(input, status);
    }
  }

  private ObjectStatus.Builder withAlert(ObjectStatus.Builder status) {
    String count = isJob ? "" : ", " + running + " of " + desired + " running";
    return status.addAlerts(StatusRules.alert(status,
        status.getState().toLowerCase(Locale.ROOT) + count + ": " + status.getReason())
        .setGrave(status.getLevel() == Level.CRITICAL));
  }

  private ObjectStatus.Builder state() {
    if (EffectiveService.isStopped(input.service().getSpec())) {
      return StateName.STOPPED.with(Level.IDLE, "").setNextStep(NextStep.START_SERVICE.text(labels.getName()));
    }
    return isJob ? jobState() : serverState();
  }

  private ObjectStatus.Builder serverState() {
    if (desired == 0 && mode == ServiceMode.REPLICATED) {
      return StateName.STOPPED.with(Level.IDLE, "scaled to 0 replicas").setAction("scale");
    }
    Optional<ObjectStatus.Builder> trouble = trouble();
    return trouble.filter(StatusRules::isProblem).map(this::withSeverity).or(() -> UpdateStatuses.of(service, input))
        .or(() -> trouble).or(this::killedProcesses).or(this::failedCommand).orElseGet(this::steady);
  }

  private ObjectStatus.Builder steady() {
    if (desired == 0) {
      return StateName.STOPPED.with(Level.IDLE, "no available node meets its constraints");
    }
    StateName state = running == 0 ? StateName.COMPLETED : StateName.RUNNING;
    return state.with(Level.OK, UpdateStatuses.rollbackNote(service, clock)).setSince(lastTaskChange());
  }

  /** A task that runs for a moment between crashes does not end an outage. */
  private ObjectStatus.Builder withSeverity(ObjectStatus.Builder status) {
    boolean works = replicas.stream().anyMatch(replica -> Replica.serves(replica.current(), input.nodes())
        ? troubleOf(replica).isEmpty() : replica.isServing(input.nodes()));
    if (works) {
      return StateName.FAILED.isStateOf(status) ? status.setState(StateName.DEGRADED.toString()) : status;
    }
    return (StateName.DEGRADED.isStateOf(status) ? status.setState(StateName.DOWN.toString()) : status).setLevel(Level.CRITICAL);
  }

  private Optional<ObjectStatus.Builder> troubleOf(Replica replica) {
    return new ReplicaStatuses(service.getSpec(), input.nodes(), clock).of(replica);
  }

  private Optional<ObjectStatus.Builder> trouble() {
    // Slots that the service no longer needs keep their last tasks.
    boolean hasVacancy = desired == 0
        || completed + replicas.stream().map(Replica::current).filter(Replica::isLive).count() < desired;
    long nextSet = service.getRollout().getNextSet();
    return Stream.concat(replicas.stream(), nextSet == 0 ? Stream.empty() : replicasOf(nextSet).stream())
        .filter(replica -> hasVacancy || Replica.isLive(replica.current())).flatMap(replica -> troubleOf(replica).stream())
        .min(BY_PRECEDENCE).or(this::missingTasks);
  }

  private Optional<ObjectStatus.Builder> missingTasks() {
    if (isJob ? running > 0 : running + completed >= desired) {
      return Optional.empty();
    }
    Timestamp since = latest(Stream.concat(Stream.of(service.getMeta()), input.tasks().stream().map(Task::getMeta))
        .map(meta -> WireTime.instant(meta.getUpdatedAt())));
    if (!clock.hasReached(WireTime.instant(since).plus(ReplicaStatuses.START_GRACE_PERIOD))) {
      return Optional.of(StateName.STARTING.with(Level.PROGRESS, "waiting for new tasks").setSince(since));
    }
    return Optional.of(StateName.FAILED.with(Level.WARNING, "tasks have stopped and were not replaced").setSince(since)
        .setAction("restart").setNextStep(NextStep.RESTART_SERVICE.text(labels.getName())));
  }

  private Optional<ObjectStatus.Builder> killedProcesses() {
    return replicas.stream().map(Replica::current).filter(input.nodes()::killsProcessesOf).findFirst()
        .map(task -> StateName.DEGRADED.with(Level.WARNING,
                "processes on " + input.nodes().name(task.getNodeId()) + " are repeatedly killed at its memory limit")
            .setSince(WireTime.timestamp(clock.now())).setTaskId(task.getId()).setAction("edit")
            .setNextStep(NextStep.RAISE_MEMORY_LIMIT.text(labels.getName())));
  }

  private Optional<ObjectStatus.Builder> failedCommand() {
    return input.commands().flatMap(stored -> UnreadableRecordException.skipping(() -> ExecRuns.read(stored))).stream()
        .flatMap(List::stream).filter(command -> command.getEnd().getExitCode() != 0).findFirst()
        .map(command -> StateName.DEGRADED.with(Level.WARNING,
                "scheduled command " + command.getName() + " failed with exit code " + command.getEnd().getExitCode())
            .setSince(command.getStarted()).setNextStep(NextStep.INSPECT_RUNS.text(labels.getName())));
  }

  private ObjectStatus.Builder jobState() {
    Optional<String> timeout = TimeLimit.failure(service);
    if (timeout.isPresent()) {
      return StateName.FAILED.with(Level.WARNING, timeout.get()).setSince(service.getLimitedRun().getExceededAt())
          .setAction("run")
          .setNextStep(NextStep.RAISE_TIME_LIMIT.text(TimeLimit.LABEL));
    }
    if (completed < desired) {
      return trouble().map(status -> status.getAction().equals("restart") ? status.setAction("run") : status).orElseGet(() ->
          StateName.RUNNING.with(Level.OK, completed + " of " + desired + " completed").setSince(lastTaskChange()));
    }
    StateName state = Schedule.isSet(labels) ? StateName.SCHEDULED : StateName.COMPLETED;
    return completed == 0 ? state.with(Level.IDLE, "no task has run yet") : state.with(Level.OK, "").setSince(lastTaskChange());
  }

  private void addSchedule(Schedule schedule, ObjectStatus.Builder status) {
    status.setSchedule(schedule.text());
    if (StateName.STOPPED.isStateOf(status)) {
      return;
    }
    PlannedTimes.of(service.getScheduledRuns(), schedule, clock.now()).next().ifPresent(next -> {
      status.setNextRun(WireTime.timestamp(next));
      clock.expireAt(next);
    });
    if (StateName.FAILED.isStateOf(status)) {
      status.setLastResult("Failed: " + status.getReason());
    } else if (desired > 0) {
      status.setLastResult(completed < desired ? "In progress" : "Succeeded");
    }
  }

  private Timestamp lastTaskChange() {
    return latest(replicas.stream().map(Replica::current).map(Replica::time));
  }

  private static Timestamp latest(Stream<Instant> times) {
    return WireTime.timestamp(times.max(Comparator.naturalOrder()).orElseThrow());
  }
}
