package io.swarmd.stacks.verify;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.progress.ServiceProgress;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.StuckTimer;
import io.swarmd.model.update.Survival;
import io.swarmd.orchestrator.enforcer.Rejection;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/** Judges one service of a deploy. Its timers are in memory, so a new leader starts them again. */
public final class ServiceCheck {

  private final CheckContext context;
  private final Map<String, TaskCheck> checks = new LinkedHashMap<>();
  private final ErrorBurst errors = new ErrorBurst();

  /** Managers may delete a failed task as soon as it is replaced. */
  private final SequencedMap<String, Task> exited = new LinkedHashMap<>();
  private final Map<String, Instant> runningSince = new HashMap<>();
  private final StuckTimer stuck = new StuckTimer();

  public ServiceCheck(CheckContext context) {
    this.context = context;
  }

  /** Judges a service that has not been ready yet. */
  public Verdict untilReady(StackRevision revision, DeployStep step, ServiceTasks tasks, Instant now) {
    if (tasks.isIdle()) {
      return new Verdict.Ready();
    }
    recordExits(step, tasks);
    if (tasks.awaitsPromotion()) {
      return isSteady(tasks, now) ? new Verdict.Ready() : new Verdict.Waiting("");
    }
    ServiceProgress progress = tasks.progress();
    Optional<DeployFailure> failure = progress.permanentFailure().filter(_ -> !isInitializing(revision, step, tasks))
        .map(why -> failure(Reason.NOT_CONVERGED, step, tasks, why))
        .or(() -> tooManyExits(step, tasks, allowedExits(revision, step))).or(() -> probe(revision, step, tasks, now))
        .or(() -> stuck(revision, step, tasks, progress, now));
    if (failure.isPresent()) {
      return new Verdict.Failed(failure.get());
    }
    if (!progress.reached()) {
      return new Verdict.Waiting("");
    }
    boolean isUpdating = progress.replacing() && !step.getOverlaps();
    if (progress.job() || (isSteady(tasks, now) && !isUpdating && checks.values().stream().allMatch(TaskCheck::works))) {
      return new Verdict.Ready();
    }
    return new Verdict.Waiting(checks.values().stream().map(TaskCheck::problem).filter(problem -> !problem.isEmpty())
        .findFirst().map(problem -> "waiting, as " + newVersion(step) + problem).orElse(""));
  }

  /** A failure would remove the new service during its first start, so it gets the whole timeout. */
  private static boolean isInitializing(StackRevision revision, DeployStep step, ServiceTasks tasks) {
    return step.getAction() == Action.CREATE && revision.getVerified() && revision.getBase() != 0
        && tasks.current().stream().anyMatch(task -> TaskReason.of(task).is(ReasonCode.NOT_HEALTHY_YET));
  }

  /** Judges a service whose new version has the traffic. */
  public Optional<DeployFailure> afterReady(StackRevision revision, DeployStep step, ServiceTasks tasks, Instant now) {
    if (!tasks.service().getRollout().getTrial().getFailure().isEmpty()) {
      return tasks.progress().permanentFailure().map(why -> failure(Reason.NOT_CONVERGED, step, tasks, why));
    }
    if (!step.getVerified() || tasks.isIdle()) {
      return Optional.empty();
    }
    recordExits(step, tasks);
    return tooManyExits(step, tasks, 0).or(() -> probe(revision, step, tasks, now)
        .or(() -> errors.read(tasks.serving(), context.counts(), step.getBaseline().getErrorRatio(), now)
            .map(why -> failure(Reason.ERROR_BURST, step, tasks, newVersion(step) + why)))
        .filter(_ -> !hasLostTasks(revision, step, tasks.view())));
  }

  /** Errors say nothing about a version if a node has meanwhile taken down a task of the stack, such as its database. */
  private static boolean hasLostTasks(StackRevision revision, DeployStep step, StoreView view) {
    return revision.getStepsList().stream().flatMap(other -> view.find(Index.TASK_BY_SERVICE, other.getServiceId()).stream())
        .filter(task -> Table.TASK.version(task) > step.getWrittenAt() && !TaskStates.leaving(task))
        .anyMatch(task -> task.getStatus().getNodeWasAway() || TaskStates.lost(task)
            || RunningMessage.of(task.getStatus()).phase() == RunningMessage.Phase.STOPPING_WITH_NODE);
  }

  /** Tasks without traffic may fail until another service of their stage is up, which costs no request. */
  private static int allowedExits(StackRevision revision, DeployStep step) {
    boolean othersStart = revision.getStepsList().stream().anyMatch(other -> other.getStage() == step.getStage()
        && !other.getName().equals(step.getName()) && !other.getOverlaps()
        && (other.getAction() == Action.CREATE || other.getAction() == Action.UPDATE));
    if (step.getOverlaps() || step.getWasPaused() || (step.getVerified() && step.getAction() == Action.CREATE)) {
      return othersStart ? Math.clamp(2 * step.getReplicas(), 2, Integer.MAX_VALUE) : 0;
    }
    return step.getVerified() ? 0 : Integer.MAX_VALUE;
  }

  private void recordExits(DeployStep step, ServiceTasks tasks) {
    tasks.current().stream().filter(task -> hasExited(task, step)).sorted(TaskTime.OLDEST_FIRST)
        .forEach(task -> exited.putIfAbsent(task.getId(), task));
    exited.values().removeIf(task -> Table.TASK.version(task) < step.getWrittenAt());
  }

  /** Workers may exit with 0 now and then, to be restarted. A server that does so drops requests. */
  private static boolean hasExited(Task task, DeployStep step) {
    boolean isFailure = switch (task.getStatus().getState()) {
      case FAILED, REJECTED -> true;
      case COMPLETE -> step.getBaseline().getPortsCount() > 0;
      default -> false;
    };
    return isFailure && !TaskStates.leaving(task) && !task.getStatus().getNodeWasAway() && !Rejection.wasRejected(task)
        && !RestartRule.retriesAfterRuntimeFailure(task);
  }

  private Optional<DeployFailure> tooManyExits(DeployStep step, ServiceTasks tasks, int allowed) {
    if (exited.size() <= allowed) {
      return Optional.empty();
    }
    String error = exited.lastEntry().getValue().getStatus().getErr();
    return Optional.of(failure(Reason.TASK_EXITED, step, tasks,
        newVersion(step) + (error.isEmpty() ? "exited with code 0" : "failed: " + ProblemRules.line(error))));
  }

  private Optional<DeployFailure> probe(StackRevision revision, DeployStep step, ServiceTasks tasks, Instant now) {
    ServiceSpec spec = tasks.service().getSpec();
    Expectation expected = Expectation.of(step.getBaseline(), spec, tasks.routes(), revision.getRollbackTo() != 0);
    List<Task> running =
        expected.equals(Expectation.NOTHING) ? List.of() : tasks.current().stream().filter(tasks::isRunning).toList();
    checks.keySet().retainAll(running.stream().map(Task::getId).collect(Collectors.toSet()));
    Duration timeout = DeployLabels.timeout(spec);
    for (Task task : running) {
      boolean hadTraffic = step.getProgress() == Progress.DONE && Table.TASK.version(task) < step.getWrittenAt();
      TaskCheck check =
          checks.computeIfAbsent(task.getId(), _ -> new TaskCheck(context.newCall().apply(TaskCheck.POLICY), hadTraffic, now));
      if (check.hasFailed(timeout, now)) {
        String waited = check.wasConfirmed() ? "" : " (waited " + Durations.format(timeout) + ")";
        return Optional.of(failure(Reason.NOT_SERVING, step, tasks, newVersion(step) + check.problem() + waited).toBuilder()
            .setTaskId(task.getId()).build());
      }
      check.probe(() -> context.probes().probe(task, spec.getAnnotations()), expected, now).ifPresent(context.wakeAt());
    }
    return Optional.empty();
  }

  private boolean isSteady(ServiceTasks tasks, Instant now) {
    List<Task> running = tasks.current().stream().filter(tasks::isRunning).toList();
    Duration period = Survival.waitTime(running, Survival.monitor(tasks.service().getSpec()));
    Optional<Instant> end = running.stream()
        .map(task -> runningSince.computeIfAbsent(task.getId(),
            _ -> Collections.min(List.of(now, WireTime.instant(task.getStatus().getAppliedAt())))).plus(period))
        .filter(now::isBefore).max(Comparator.naturalOrder());
    end.ifPresent(context.wakeAt());
    return end.isEmpty();
  }

  private Optional<DeployFailure> stuck(StackRevision revision, DeployStep step, ServiceTasks tasks, ServiceProgress progress,
      Instant now) {
    boolean isStuck = ServiceProgress.isStuck(tasks.service(), tasks.current()) || waitsInVain(revision, tasks);
    ServiceSpec spec = tasks.service().getSpec();
    Duration limit = Collections.max(List.of(WireTime.duration(revision.getStuckTimeout()), StuckTimer.limit(spec),
        isInitializing(revision, step, tasks) ? DeployLabels.timeout(spec) : Duration.ZERO));
    if (stuck.observe(isStuck, progress.done(), now).compareTo(limit) <= 0) {
      return Optional.empty();
    }
    return Optional.of(failure(Reason.NOT_CONVERGED, step, tasks,
        "service " + step.getName() + " did not converge within " + Durations.format(limit) + ": " + progress.summary()));
  }

  /** Whether it waits for its dependencies, and no service of the deploy is on its way. */
  private static boolean waitsInVain(StackRevision revision, ServiceTasks tasks) {
    return tasks.service().getWaitsForOthers() && revision.getStepsList().stream()
        .filter(other -> other.getProgress() == Progress.WRITTEN && other.getAction() != Action.KEEP)
        .flatMap(other -> tasks.view().get(Table.SERVICE, other.getServiceId()).stream())
        .allMatch(other -> other.getWaitsForOthers() || new ServiceTasks(other, tasks.view()).isConverged());
  }

  private static String newVersion(DeployStep step) {
    return "the new version of service " + step.getName() + " ";
  }

  public DeployFailure failure(Reason reason, DeployStep step, ServiceTasks tasks, String message) {
    Optional<Task> example = Optional.ofNullable(exited.lastEntry()).map(Map.Entry::getValue)
        .or(() -> tasks.current().stream().filter(TaskStates::mayHaveOutput).max(TaskTime.OLDEST_FIRST));
    return DeployFailure.newBuilder().setReason(reason).setService(step.getName()).setMessage(message)
        .setTaskId(example.map(Task::getId).orElse("")).build();
  }
}
