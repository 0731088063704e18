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
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.StuckTimer;
import io.swarmd.model.update.Survival;
import io.swarmd.orchestrator.enforcer.Rejection;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.Table;
import io.swarmd.store.rules.TaskVerdict;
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

/** Checks one service of a deploy. */
final class ServiceCheck {

  private final CheckContext context;
  private final WorkCheck work;
  private final ResponseCheck responses;
  private final StartupCheck startup;
  private final NodePortCheck nodePorts;

  /** Managers may delete a failed task as soon as it is replaced. */
  private final SequencedMap<String, Task> exited = new LinkedHashMap<>();
  private final Map<String, Instant> runningSince = new HashMap<>();
  private final StuckTimer stuck = new StuckTimer();

  ServiceCheck(CheckContext context, WorkCheck work) {
    this.context = context;
    this.work = work;
    this.responses = new ResponseCheck(context, work);
    this.startup = new StartupCheck(context);
    this.nodePorts = new NodePortCheck(context.wakeAt());
  }

  Optional<String> portWarning() {
    return startup.warning();
  }

  ResponseCheck responses() {
    return responses;
  }

  Verdict untilReady(Pass pass, DeployStep step, ServiceTasks tasks, boolean ignoresErrors) {
    if (tasks.isIdle()) {
      return new Verdict.Ready();
    }
    recordExits(step, tasks);
    if (tasks.awaitsPromotion()) {
      return isSteady(tasks, pass.now()) ? new Verdict.Ready() : new Verdict.Waiting("");
    }
    ServiceProgress progress = tasks.progress(pass.start());
    boolean mayTurnHealthy = isInitializing(pass.revision(), step, tasks) || (isUnhealthy(tasks) && work.isAwaited(pass.now()));
    Optional<String> permanent = mayTurnHealthy ? Optional.empty() : progress.permanentFailure();
    Optional<DeployFailure> failure = permanent.map(why -> failure(Reason.NOT_CONVERGED, pass, step, why))
        .or(() -> tooManyExits(pass, step, allowedExits(pass, step)))
        .or(() -> step.getVerified() ? responses.run(pass, step, tasks, ignoresErrors) : Optional.empty())
        .or(() -> stuck(pass, step, tasks, progress));
    if (failure.isPresent()) {
      return new Verdict.Failed(failure.get());
    }
    // Docker's count of running tasks includes those that their nodes restart.
    boolean isDown = tasks.current().stream().anyMatch(task -> TaskVerdict.of(task, tasks.view()) == TaskVerdict.DOWN);
    if (!progress.reached() || isDown) {
      return new Verdict.Waiting("");
    }
    boolean isUpdating = progress.replacing() && !step.getOverlaps();
    if (progress.job()) {
      return new Verdict.Ready();
    }
    if (isSteady(tasks, pass.now()) && !isUpdating && responses.works()) {
      return nodePorts.untilReady(tasks, pass.now())
          .orElseGet(() -> startup.run(step, tasks, pass.now()) ? new Verdict.Ready() : new Verdict.Waiting(""));
    }
    return new Verdict.Waiting(responses.problem().map(problem -> "waiting, as " + pass.versionOf(step) + problem).orElse(""));
  }

  /** A failure would remove the new service during its first start, so it gets the whole timeout. */
  private static boolean isInitializing(StackRevision revision, DeployStep step, ServiceTasks tasks) {
    return step.getAction() == Action.CREATE && revision.getVerified() && revision.getBase() != 0 && isUnhealthy(tasks);
  }

  private static boolean isUnhealthy(ServiceTasks tasks) {
    return tasks.current().stream().anyMatch(task -> TaskReason.of(task).is(ReasonCode.NOT_HEALTHY_YET));
  }

  Optional<DeployFailure> afterReady(Pass pass, DeployStep step, ServiceTasks tasks, boolean ignoresErrors) {
    if (!tasks.service().getRollout().getTrial().getFailure().isEmpty()) {
      return tasks.progress(pass.start()).permanentFailure().map(why -> failure(Reason.NOT_CONVERGED, pass, step, why));
    }
    if (!pass.undoesCrashOf(step) || tasks.isIdle()) {
      return Optional.empty();
    }
    recordExits(step, tasks);
    Optional<DeployFailure> exit = tooManyExits(pass, step, 0);
    if (exit.isPresent() || !step.getVerified()) {
      return exit;
    }
    return responses.run(pass, step, tasks, ignoresErrors).or(() -> nodePorts.afterReady(tasks, pass.now()));
  }

  /** Tasks without traffic may fail until another service of their stage is up, which costs no request. */
  private static int allowedExits(Pass pass, DeployStep step) {
    StackRevision revision = pass.revision();
    int untilOthersRun = Math.clamp(2 * step.getReplicas(), 2, Integer.MAX_VALUE);
    if (pass.isOfOldVersions()) {
      return untilOthersRun;
    }
    if (StackRecord.isRestore(revision)) {
      return Integer.MAX_VALUE;
    }
    boolean othersStart = revision.getStepsList().stream().anyMatch(other -> other.getStage() == step.getStage()
        && !other.getName().equals(step.getName()) && !other.getOverlaps()
        && (other.getAction() == Action.CREATE || other.getAction() == Action.UPDATE));
    if (step.getOverlaps() || step.getWasPaused() || (step.getVerified() && step.getAction() == Action.CREATE)) {
      return othersStart ? untilOthersRun : 0;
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

  private Optional<DeployFailure> tooManyExits(Pass pass, DeployStep step, int allowed) {
    if (exited.size() <= allowed) {
      return Optional.empty();
    }
    String error = exited.lastEntry().getValue().getStatus().getErr();
    return Optional.of(failure(Reason.TASK_EXITED, pass, step,
        pass.versionOf(step) + (error.isEmpty() ? "exited with code 0" : "failed: " + ProblemRules.line(error))));
  }

  private boolean isSteady(ServiceTasks tasks, Instant now) {
    List<Task> running = tasks.working();
    Duration period = Survival.waitTime(running, Survival.monitor(tasks.service().getSpec()));
    Optional<Instant> end = running.stream()
        .map(task -> runningSince.computeIfAbsent(task.getId(),
            _ -> Collections.min(List.of(now, WireTime.instant(task.getStatus().getAppliedAt())))).plus(period))
        .filter(now::isBefore).max(Comparator.naturalOrder());
    end.ifPresent(context.wakeAt());
    return end.isEmpty();
  }

  private Optional<DeployFailure> stuck(Pass pass, DeployStep step, ServiceTasks tasks, ServiceProgress progress) {
    StackRevision revision = pass.revision();
    boolean isStuck = ServiceProgress.isStuck(tasks.service(), tasks.current()) || waitsInVain(revision, tasks);
    ServiceSpec spec = tasks.service().getSpec();
    Duration limit = Collections.max(List.of(WireTime.duration(revision.getStuckTimeout()), StuckTimer.limit(spec),
        isInitializing(revision, step, tasks) ? DeployLabels.timeout(spec) : Duration.ZERO));
    if (stuck.observe(isStuck && !work.isAwaited(pass.now()), progress.done(), pass.now()).compareTo(limit) <= 0) {
      return Optional.empty();
    }
    return Optional.of(failure(Reason.NOT_CONVERGED, pass, step,
        "service " + step.getName() + " did not converge within " + Durations.format(limit) + ": " + progress.summary()));
  }

  /** Whether it waits for its dependencies, and no service of the deploy is on its way. */
  private static boolean waitsInVain(StackRevision revision, ServiceTasks tasks) {
    return tasks.service().getWaitsForOthers() && revision.getStepsList().stream()
        .filter(other -> other.getProgress() == Progress.WRITTEN && other.getAction() != Action.KEEP)
        .flatMap(other -> tasks.view().get(Table.SERVICE, other.getServiceId()).stream())
        .allMatch(other -> other.getWaitsForOthers() || new ServiceTasks(other, tasks.view()).isConverged());
  }

  /** Names the task that has exited last, if there is one. */
  DeployFailure failure(Reason reason, Pass pass, DeployStep step, String message) {
    DeployFailure failure = pass.failure(reason, step, message);
    return exited.isEmpty() ? failure : failure.toBuilder().setTaskId(exited.lastEntry().getKey()).build();
  }
}
