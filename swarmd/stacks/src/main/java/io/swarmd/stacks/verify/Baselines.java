package io.swarmd.stacks.verify;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.DeployStep.Response;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.model.stack.HttpStatuses;
import io.swarmd.model.task.TaskTime;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.TaskProbes;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Asks nodes what the running version of a service serves. */
public record Baselines(TaskProbes probes, RequestCounts counts, EventLoop loop) {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** Linux assigns these to programs that ask for any port, so the next task has others. */
  private static final int FIRST_EPHEMERAL_PORT = 32_768;
  private static final int BAD_REQUEST = 400;
  private static final int MAX_PORTS = 32;
  private static final int MAX_REQUESTED_PORTS = 4;
  private static final int MAX_FAILED_PAGES = 16;

  /**
   * Empty if no task runs, or its node cannot tell. Never fails.
   *
   * @param next the version that will be compared with it
   */
  public CompletableFuture<Optional<Baseline>> of(ServiceTasks tasks, ServiceSpec next) {
    List<Task> serving = tasks.serving();
    if (serving.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    Counts total = serving.stream().flatMap(task -> counts.of(task.getId()).stream()).reduce(new Counts(0, 0), Counts::plus);
    List<String> failedPages = serving.stream().flatMap(task -> counts.failedPages(task.getId()).stream()).map(Page::of)
        .map(Page::url).distinct().limit(MAX_FAILED_PAGES).toList();
    double errorRatio = (double) total.bad() / Math.max(1, total.all());
    return of(Collections.min(serving, TaskTime.FIRST_MADE_FIRST), tasks.traits(), next).thenApply(found ->
        found.map(baseline -> baseline.toBuilder().setErrorRatio(errorRatio).addAllFailedPages(failedPages).build()));
  }

  CompletableFuture<Optional<Baseline>> of(Task task, ServiceTraits version, ServiceSpec next) {
    String path = DeployLabels.path(next);
    List<Response> routes = path.equals(DeployLabels.NO_PATH) ? List.of()
        : version.routes().stream().map(route -> Response.newBuilder().setRoute(route.name()).setPath(path).build()).toList();
    // A node that is too busy to respond is no reason to check less.
    Optional<Served> assumed = Optional.of(new Served(version.declaredPorts(),
        routes.stream().collect(Collectors.toMap(Requests::key, _ -> 0)))).filter(served -> !served.ports().isEmpty());
    return ask(task, routes, version, assumed).thenCompose(found -> {
      if (found.isEmpty()) {
        return CompletableFuture.completedFuture(Optional.empty());
      }
      Baseline.Builder baseline = ports(found.get(), version);
      routes.forEach(route -> addRoute(route, found.get(), version, baseline));
      return withPortResponses(baseline, task, version, path).thenApply(Optional::of);
    });
  }

  /** The ports on which a task of the current spec listens. Empty if none runs, or its node cannot tell. Never fails. */
  public CompletableFuture<Set<Integer>> listeningPorts(ServiceTasks tasks) {
    return tasks.working().stream().min(TaskTime.FIRST_MADE_FIRST)
        .map(task -> ask(task, List.of(), tasks.traits(), Optional.empty()))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
        .thenApply(found -> found.map(Served::ports).orElse(Set.of()));
  }

  /** For a control loop: starts the call if it is due, and is empty until it has succeeded. */
  Optional<Baseline> poll(AsyncCall<Optional<Baseline>> call, Task task, ServiceTraits version, Instant now) {
    if (call.result().orElse(null) instanceof CallResult.Succeeded(Optional<Baseline> found)) {
      return Optional.of(found.orElseGet(Baseline::getDefaultInstance));
    }
    if (call.isReady()) {
      call.start(now, () -> of(task, version, version.spec()));
    }
    return Optional.empty();
  }

  private CompletableFuture<Optional<Served>> ask(Task task, List<Response> requests, ServiceTraits version,
      Optional<Served> otherwise) {
    CompletableFuture<Optional<Served>> probe = probes.probe(task, Requests.of(requests, version)).exceptionally(_ -> otherwise);
    loop.schedule(TIMEOUT, () -> probe.complete(otherwise));
    return probe;
  }

  private static Baseline.Builder ports(Served served, ServiceTraits version) {
    Set<Integer> declared = version.declaredPorts();
    return Baseline.newBuilder().addAllDeclaredPorts(declared).addAllPorts(served.ports().stream()
        .filter(port -> port < FIRST_EPHEMERAL_PORT || declared.contains(port)).sorted().limit(MAX_PORTS).toList());
  }

  private CompletableFuture<Baseline> withPortResponses(Baseline.Builder baseline, Task task, ServiceTraits version,
      String path) {
    Set<Integer> routed = version.routes().stream().map(version::portOf).collect(Collectors.toSet());
    List<List<Response>> byPort = Expectation.usedPorts(baseline.getPortsList(), version.declaredPorts()).stream()
        .filter(port -> !routed.contains(port) && Requests.maySpeakHttp(version.spec(), port)).limit(MAX_REQUESTED_PORTS)
        .map(port -> Requests.candidates(version, task, port).stream()
            .map(one -> one.toBuilder().setPath(path).setTls(Requests.HTTPS_PORTS.contains(port)).build()).toList())
        .toList();
    if (byPort.isEmpty() || path.equals(DeployLabels.NO_PATH)) {
      return CompletableFuture.completedFuture(baseline.build());
    }
    return askPorts(task, byPort, version).thenCompose(first -> {
      List<List<Response>> again =
          byPort.stream().filter(candidates -> mayNeedOtherScheme(candidates, first)).map(Baselines::inOtherScheme).toList();
      return askPorts(task, again, version).thenApply(second -> {
        for (List<Response> candidates : byPort) {
          List<Response> others = inOtherScheme(candidates);
          if (isRightScheme(others, second)) {
            addBest(others, second, baseline);
          } else {
            addBest(candidates, first, baseline);
          }
        }
        return baseline.build();
      });
    });
  }

  private CompletableFuture<Served> askPorts(Task task, List<List<Response>> byPort, ServiceTraits version) {
    Served nothing = new Served(Set.of(), Map.of());
    return byPort.isEmpty() ? CompletableFuture.completedFuture(nothing)
        : ask(task, byPort.stream().flatMap(List::stream).toList(), version, Optional.empty())
            .thenApply(found -> found.orElse(nothing));
  }

  private static boolean mayNeedOtherScheme(List<Response> candidates, Served served) {
    return served.ports().contains(candidates.getFirst().getPort()) && !isRightScheme(candidates, served);
  }

  /** An HTTPS server closes a plain connection, or responds with 400. */
  private static boolean isRightScheme(List<Response> candidates, Served served) {
    return candidates.stream().filter(request -> hasStatus(request, served))
        .anyMatch(request -> request.getTls() || served.statuses().get(Requests.key(request)) != BAD_REQUEST);
  }

  private static List<Response> inOtherScheme(List<Response> requests) {
    return requests.stream().map(request -> request.toBuilder().setTls(!request.getTls()).build()).toList();
  }

  private static boolean hasStatus(Response request, Served served) {
    return served.statuses().containsKey(Requests.key(request));
  }

  /** A route speaks HTTP even if its task is too slow just now, so a server error of the next version still counts. */
  private static void addRoute(Response route, Served served, ServiceTraits version, Baseline.Builder baseline) {
    boolean listens = Requests.of(List.of(route), version).stream().anyMatch(sent -> served.ports().contains(sent.getPort()));
    if (listens && !served.statuses().containsKey(Requests.key(route))) {
      baseline.addResponses(route.toBuilder().setUnanswered(true));
    } else {
      addBest(List.of(route), served, baseline);
    }
  }

  /** Adds the first request that the task has accepted. Without one, a client error still shows that it works. */
  private static void addBest(List<Response> candidates, Served served, Baseline.Builder baseline) {
    List<Response> responses = candidates.stream().filter(request -> hasStatus(request, served))
        .map(request -> request.toBuilder().setStatus(served.statuses().get(Requests.key(request))).build())
        .filter(response -> response.getStatus() < HttpStatuses.SERVER_ERROR).toList();
    if (responses.isEmpty()) {
      return;
    }
    Response best = responses.stream().filter(Expectation::isSuccess).findFirst().orElse(responses.getFirst());
    baseline.addResponses(best);
    if (!best.getRoute().isEmpty()) {
      // A leader of release 0.6 reads only this.
      baseline.addRoutes(best.getRoute());
    }
  }
}
