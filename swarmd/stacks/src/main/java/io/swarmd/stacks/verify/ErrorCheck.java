package io.swarmd.stacks.verify;

import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.stacks.revision.ServiceTasks;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks a deploy by what the proxies count on all routes of its stack. */
final class ErrorCheck {

  private static final int MAX_PAGES = 16;

  private final CheckContext context;
  private final Map<String, ErrorBurst> bursts = new HashMap<>();
  private final Map<Page, List<PageComparison>> comparisons = new HashMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  ErrorCheck(CheckContext context) {
    this.context = context;
  }

  Optional<DeployFailure> run(Pass pass, boolean ignoresErrors) {
    if (pass.revision().getAcceptsChanges()) {
      return Optional.empty();
    }
    boolean allHaveTraffic = pass.haveAllServersSwitched();
    for (DeployStep step : pass.watched()) {
      boolean isWatched = step.getVerified() ? step.getProgress() == Progress.DONE
          : allHaveTraffic && EntryCheck.isEntry(step) && !pass.otherSwitched(step).isEmpty();
      Optional<DeployFailure> failure =
          isWatched ? pass.tasks(step).flatMap(tasks -> run(pass, step, tasks, ignoresErrors)) : Optional.empty();
      if (failure.isPresent()) {
        return failure;
      }
    }
    return Optional.empty();
  }

  private Optional<DeployFailure> run(Pass pass, DeployStep step, ServiceTasks tasks, boolean ignoresErrors) {
    ErrorBurst burst = bursts.computeIfAbsent(step.getName(), _ -> new ErrorBurst());
    burst.read(tasks.serving(), context.counts(), step.getOverlaps(), pass.now());
    if (ignoresErrors) {
      burst.ignoreErrors();
    }
    Set<Page> known = new HashSet<>();
    boolean isPending = false;
    for (Page page : burst.failedPages()) {
      if (step.getBaseline().getFailedPagesList().contains(page.url())) {
        known.add(page);
      }
      for (PageComparison comparison : compare(page, pass, step, tasks)) {
        switch (comparison.run(pass.now())) {
          case ONLY_NEW_FAILS -> {
            return Optional.of(comparison.failure(page, pass));
          }
          case OLD_FAILS_TOO -> known.add(page);
          case PENDING -> isPending = true;
          case INCONCLUSIVE -> { }
        }
      }
      if (known.contains(page) && warnings.size() < MAX_PAGES) {
        warnings.add(ProblemRules.line(page.url()) + " fails, as it did with the old version");
      }
    }
    return isPending ? Optional.empty() : burst.find(step.getBaseline().getErrorRatio(), known::contains).map(problem ->
        step.getVerified() ? pass.failure(Reason.ERROR_BURST, step, pass.versionOf(step) + problem)
            : pass.failure(Reason.ERROR_BURST, step, problem, pass.otherSwitched(step)));
  }

  /** The services behind the route's own come first, as it would fail in both versions because of them. */
  private List<PageComparison> compare(Page page, Pass pass, DeployStep step, ServiceTasks tasks) {
    if (!comparisons.containsKey(page) && comparisons.size() < MAX_PAGES) {
      List<DeployStep> changed = Stream.concat(pass.otherSwitched(step).stream(), Stream.of(step).filter(DeployStep::getVerified))
          .filter(other -> pass.tasks(other).isPresent()).toList();
      comparisons.put(page, tasks.traits().routes().stream().filter(route -> route.name().equals(page.route()))
          .flatMap(route -> changed.stream().flatMap(other -> PageComparison.of(page, route, other, pass, context).stream()))
          .toList());
    }
    return comparisons.getOrDefault(page, List.of());
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }
}
