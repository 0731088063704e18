package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Response;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.route.Route;
import io.swarmd.model.stack.HttpStatuses;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Requests a page that has failed for clients from a new and an old task of one service. */
final class PageComparison {

  enum Result {
    PENDING, OLD_FAILS_TOO, ONLY_NEW_FAILS, INCONCLUSIVE
  }

  /** One task of each version. */
  private record Side(Task task, List<RouteRequest> requests, Expectation expected, TaskCheck check) {}

  private static final int OK = 200;
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private final CheckContext context;
  private final DeployStep step;
  private final Side before;
  private final Side after;
  private final Instant deadline;
  private Result result = Result.PENDING;

  private PageComparison(CheckContext context, DeployStep step, Side before, Side after, Instant now) {
    this.context = context;
    this.step = step;
    this.before = before;
    this.after = after;
    this.deadline = now.plus(TIMEOUT);
  }

  /** Empty unless both versions of the step's service run, and speak HTTP. */
  static Optional<PageComparison> of(Page page, Route route, DeployStep step, Pass pass, CheckContext context) {
    ServiceTasks tasks = pass.tasks(step).orElseThrow();
    Optional<Side> before =
        tasks.oldTask().flatMap(task -> side(page, route, step, tasks.traits(task), task, context, pass.now()));
    Optional<Side> after = tasks.working().stream().findFirst()
        .flatMap(task -> side(page, route, step, tasks.traits(), task, context, pass.now()));
    return before.isEmpty() || after.isEmpty() ? Optional.empty()
        : Optional.of(new PageComparison(context, step, before.get(), after.get(), pass.now()));
  }

  /** A service without the route may get the request from the one that has it. */
  private static Optional<Side> side(Page page, Route route, DeployStep step, ServiceTraits version, Task task,
      CheckContext context, Instant now) {
    String path = route.strip() ? page.path().replaceFirst("^/[^/]+/?", "/") : page.path();
    Response.Builder request = Response.newBuilder().setHost(page.host()).setPath(path).setStatus(OK);
    if (version.routes().stream().anyMatch(own -> own.name().equals(page.route()))) {
      request.setRoute(page.route());
    } else {
      Optional<Response> port = Expectation.of(step.getBaseline(), version, Expectation.Tolerance.NONE).responses().stream()
          .filter(response -> response.getRoute().isEmpty()).findFirst();
      if (port.isEmpty()) {
        return Optional.empty();
      }
      request.setPort(port.get().getPort()).setScheme(Requests.scheme(route));
    }
    Expectation expected = new Expectation(Set.of(), List.of(request.build()), true, Set.of(), Set.of());
    TaskCheck check = context.newCheck(Duration.ZERO, now);
    return Optional.of(new Side(task, Requests.of(expected.responses(), version), expected, check));
  }

  Result run(Instant now) {
    if (result == Result.PENDING) {
      result = decide(now);
    }
    if (result == Result.PENDING) {
      for (Side side : List.of(before, after)) {
        side.check().probe(() -> context.probes().probe(side.task(), side.requests()), side.expected(), now)
            .ifPresent(context.wakeAt());
      }
    }
    return result;
  }

  private Result decide(Instant now) {
    if (hasServerError(before)) {
      return Result.OLD_FAILS_TOO;
    }
    boolean oldWorks = before.check().isLast(Finding.Kind.WORKS);
    if (oldWorks && hasServerError(after) && after.check().hasFailedFor(Duration.ZERO)) {
      return Result.ONLY_NEW_FAILS;
    }
    boolean isOpen = before.check().last().isEmpty() || after.check().last().isEmpty() || (oldWorks && hasServerError(after));
    return isOpen && now.isBefore(deadline) ? Result.PENDING : Result.INCONCLUSIVE;
  }

  private static boolean hasServerError(Side side) {
    return side.check().last().filter(finding -> finding.status() >= HttpStatuses.SERVER_ERROR).isPresent();
  }

  /** Call this for {@link Result#ONLY_NEW_FAILS}. */
  DeployFailure failure(Page page, Pass pass) {
    Finding finding = after.check().last().orElseThrow();
    String message = pass.versionOf(step) + "responds to " + ProblemRules.line(page.url()) + " with status " + finding.status()
        + ", and the old one does not";
    return pass.failure(Reason.ERROR_BURST, step, message).toBuilder().setTaskId(after.task().getId()).setResponse(finding.body())
        .build();
  }
}
