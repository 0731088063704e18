package io.swarmd.stacks.verify;

import com.google.common.collect.Comparators;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Probes the services through which clients enter a stack, once the new versions behind them have traffic. Nothing else shows
 * whether a service works that speaks no HTTP, such as php-fpm.
 */
final class EntryCheck {

  /** Longer than nodes need to switch a service's name to its new tasks. */
  private static final Duration STEADY = Duration.ofSeconds(2);
  private static final Duration QUIET_INTERVAL = Duration.ofSeconds(5);

  private final CheckContext context;
  /** By the id of the task, one for each service. */
  private final Map<String, TaskCheck> checks = new HashMap<>();
  private Optional<String> awaited = Optional.empty();

  EntryCheck(CheckContext context) {
    this.context = context;
  }

  /** Whether clients reach this service directly, and it has a page to compare. */
  static boolean isEntry(DeployStep step) {
    return step.getProgress() != Progress.OVERRIDDEN && step.getBaseline().getDeclaredPortsCount() > 0
        && step.getBaseline().getResponsesCount() > 0;
  }

  Optional<DeployFailure> run(Pass pass, boolean ignoresErrors) {
    awaited = Optional.empty();
    Set<String> probed = new HashSet<>();
    if (pass.haveAllServersSwitched()) {
      for (DeployStep step : pass.watched()) {
        Optional<DeployFailure> failure = isEntry(step) ? run(pass, step, ignoresErrors, probed) : Optional.empty();
        if (failure.isPresent()) {
          return failure;
        }
      }
    }
    checks.keySet().retainAll(probed);
    return Optional.empty();
  }

  private Optional<DeployFailure> run(Pass pass, DeployStep step, boolean ignoresErrors, Set<String> probed) {
    List<DeployStep> switched = pass.otherSwitched(step);
    Optional<Task> found = pass.tasks(step).flatMap(tasks -> tasks.serving().stream().min(TaskTime.FIRST_MADE_FIRST));
    if (switched.isEmpty() || found.isEmpty()) {
      return Optional.empty();
    }
    Task task = found.get();
    probed.add(task.getId());
    TaskCheck check = checks.computeIfAbsent(task.getId(), _ -> context.newCheck(STEADY, pass.now()));
    if (ignoresErrors) {
      check.ignoreErrors();
    }
    ServiceTraits version = pass.tasks(step).orElseThrow().traits(task);
    Duration errorTimeout = pass.errorTimeout(switched);
    boolean isLate = check.isLate(Comparators.max(errorTimeout, DeployLabels.timeout(version.spec())), pass.now());
    if (check.hasFailedFor(errorTimeout) || isLate) {
      return Optional.of(pass.failure(Reason.NOT_SERVING, step, check.problem(), switched).toBuilder()
          .setResponse(check.last().map(Finding::body).orElse("")).build());
    }
    if (!check.works() && !Pass.hasCheckedPage(switched.getLast())) {
      awaited = Optional.of(step.getName());
    }
    if (!check.works() || !check.hasPassedWithin(QUIET_INTERVAL, pass.now())) {
      Expectation expected = Expectation.of(step.getBaseline(), version, Expectation.Tolerance.of(pass.revision()));
      check.probe(() -> context.probes().probe(task, Requests.of(expected.responses(), version)), expected, pass.now())
          .ifPresent(context.wakeAt());
    }
    return Optional.empty();
  }

  /** The service that has yet to show that it works with new versions which no request has checked. */
  Optional<String> awaited() {
    return awaited;
  }

  boolean keepsFailing() {
    return checks.values().stream().anyMatch(check -> check.hasFailedFor(Duration.ZERO));
  }
}
