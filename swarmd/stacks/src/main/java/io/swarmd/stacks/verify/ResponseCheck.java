package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.time.Durations;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.Table;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Probes the new tasks of one service. Before it rejects them for a response, it asks an old one. */
final class ResponseCheck {

  /** An older result of the old task says nothing about the present. */
  private static final Duration RECENT = Duration.ofSeconds(10);

  private final CheckContext context;
  private final WorkCheck work;
  private final Map<String, TaskCheck> checks = new LinkedHashMap<>();
  private Optional<TaskCheck> oldCheck = Optional.empty();

  ResponseCheck(CheckContext context, WorkCheck work) {
    this.context = context;
    this.work = work;
  }

  /** @param ignoresErrors whether another service is down or starting, which may explain errors */
  Optional<DeployFailure> run(Pass pass, DeployStep step, ServiceTasks tasks, boolean ignoresErrors) {
    ServiceTraits version = tasks.traits();
    Expectation expected = Expectation.of(step.getBaseline(), version, Expectation.Tolerance.of(pass.revision()));
    List<Task> working = expected.isEmpty() ? List.of() : tasks.working();
    checks.keySet().retainAll(working.stream().map(Task::getId).collect(Collectors.toSet()));
    List<RouteRequest> requests = Requests.of(expected.responses(), version);
    for (Task task : working) {
      TaskCheck check = checks.computeIfAbsent(task.getId(), _ -> newCheck(step, task, pass.now()));
      if (ignoresErrors) {
        check.ignoreErrors();
      }
      Optional<DeployFailure> failure = findFailure(check, pass, step, tasks);
      if (failure.isPresent()) {
        DeployFailure.Builder found = failure.get().toBuilder().setResponse(check.last().map(Finding::body).orElse(""));
        check.last().map(Finding::missingPort).filter(port -> version.declaredPorts().contains(port))
            .ifPresent(found::setDeclaredPort);
        return Optional.of((found.getService().equals(step.getName()) ? found.setTaskId(task.getId()) : found).build());
      }
      check.probe(() -> context.probes().probe(task, requests), expected, pass.now()).ifPresent(context.wakeAt());
    }
    askOldTask(pass, step, tasks);
    return Optional.empty();
  }

  private TaskCheck newCheck(DeployStep step, Task task, Instant now) {
    TaskCheck check = context.newCheck(TaskCheck.STEADY, now);
    if (step.getProgress() == Progress.DONE && Table.TASK.version(task) < step.getWrittenAt()) {
      check.confirm();
    }
    return check;
  }

  private void askOldTask(Pass pass, DeployStep step, ServiceTasks tasks) {
    Optional<Task> old = checks.values().stream().anyMatch(ResponseCheck::hasBadResponse) ? tasks.oldTask() : Optional.empty();
    if (old.isEmpty()) {
      oldCheck = Optional.empty();
      return;
    }
    ServiceTraits version = tasks.traits(old.get());
    Expectation expected = Expectation.of(step.getBaseline(), version, Expectation.Tolerance.NONE);
    oldCheck = Optional.of(oldCheck.orElseGet(() -> context.newCheck(Duration.ZERO, pass.now())));
    List<RouteRequest> requests = Requests.of(expected.responses(), version);
    oldCheck.get().probe(() -> context.probes().probe(old.get(), requests), expected, pass.now());
  }

  private static boolean hasBadResponse(TaskCheck check) {
    return check.isLast(Finding.Kind.WRONG) || check.isLast(Finding.Kind.UNAVAILABLE);
  }

  private Optional<DeployFailure> findFailure(TaskCheck check, Pass pass, DeployStep step, ServiceTasks tasks) {
    Duration timeout = DeployLabels.timeout(tasks.service().getSpec());
    boolean oldFailsToo = oldCheck.filter(ResponseCheck::hasBadResponse).isPresent();
    boolean hasDeadline = DeployLabels.ownTimeout(tasks.service().getSpec()).isPresent() || !work.isAwaited(pass.now());
    if (hasDeadline && check.isLate(timeout, pass.now())) {
      // Whole minutes, if it has worked for longer.
      Duration waited = Collections.max(List.of(timeout, check.age(pass.now()).truncatedTo(ChronoUnit.MINUTES)));
      return Optional.of(own(pass, step,
          check.problem() + " (waited " + Durations.format(waited) + ")" + (oldFailsToo ? "; the old one fails too" : "")));
    }
    if (check.isLast(Finding.Kind.NOT_LISTENING)) {
      boolean hasStopped = check.isConfirmed() && check.hasFailedFor(Duration.ZERO);
      return hasStopped ? Optional.of(own(pass, step, check.problem())) : Optional.empty();
    }
    if (!hasBadResponse(check)) {
      return Optional.empty();
    }
    List<DeployStep> switched = pass.otherSwitched(step);
    if (oldFailsToo) {
      boolean hasFailed = !switched.isEmpty() && check.hasFailedFor(pass.errorTimeout(switched));
      return hasFailed ? Optional.of(pass.failure(Reason.NOT_SERVING, step, check.problem(), switched)) : Optional.empty();
    }
    if (!isNewVersionAtFault(check, pass, step)) {
      return Optional.empty();
    }
    return Optional.of(own(pass, step, check.problem() + otherCause(switched)));
  }

  private boolean isNewVersionAtFault(TaskCheck check, Pass pass, DeployStep step) {
    if (oldCheck.filter(old -> !old.hasPassedWithin(RECENT, pass.now())).isPresent()) {
      return false;
    }
    if (check.isConfirmed()) {
      return check.hasFailedFor(Duration.ZERO);
    }
    // Without an old task to compare with, the cause may be a service that restarts together with this one.
    Stream<DeployStep> peers = oldCheck.isPresent() ? Stream.empty()
        : pass.servers(Progress.WRITTEN).stream().filter(other -> !other.getOverlaps());
    return check.hasBeenWrongFor(pass.errorTimeout(Stream.concat(Stream.of(step), peers).toList()));
  }

  private String otherCause(List<DeployStep> switched) {
    return oldCheck.isPresent() || switched.isEmpty() || Pass.hasCheckedPage(switched.getLast()) ? ""
        : "; the deploy has also changed " + switched.getLast().getName();
  }

  private static DeployFailure own(Pass pass, DeployStep step, String problem) {
    return pass.failure(Reason.NOT_SERVING, step, pass.versionOf(step) + problem);
  }

  /** Empty until a probe of the task has ended. */
  Optional<Finding> last(Task task) {
    return Optional.ofNullable(checks.get(task.getId())).flatMap(TaskCheck::last);
  }

  boolean works() {
    return checks.values().stream().allMatch(TaskCheck::works);
  }

  /** Whether a task has failed several probes in a row, whatever the cause. */
  boolean keepsFailing() {
    return checks.values().stream().anyMatch(check -> check.hasFailedFor(Duration.ZERO));
  }

  /** Whether a task has yet to respond for the first time, rightly or wrongly. */
  boolean isStarting() {
    return checks.values().stream().anyMatch(check -> !check.isLast(Finding.Kind.WORKS) && !check.isLast(Finding.Kind.WRONG));
  }

  Optional<String> problem() {
    return checks.values().stream().map(TaskCheck::problem).filter(problem -> !problem.isEmpty()).findFirst();
  }

  Optional<String> remark() {
    return checks.values().stream().flatMap(check -> check.remark().stream()).findFirst();
  }
}
