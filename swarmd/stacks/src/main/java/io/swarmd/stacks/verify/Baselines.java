package io.swarmd.stacks.verify;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.model.route.Route;
import io.swarmd.model.task.TaskTime;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.stack.TaskProbes;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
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
  private static final int MAX_PORTS = 32;

  /** Empty if no task runs, or its node cannot tell. Never fails. */
  public CompletableFuture<Optional<Baseline>> of(ServiceTasks tasks) {
    List<Task> serving = tasks.serving();
    if (serving.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    Counts total = serving.stream().flatMap(task -> counts.of(task.getId()).stream()).reduce(new Counts(0, 0), Counts::plus);
    return of(Collections.min(serving, TaskTime.FIRST_MADE_FIRST), tasks, total);
  }

  CompletableFuture<Optional<Baseline>> of(Task task, ServiceTasks tasks, Counts total) {
    ServiceSpec spec = tasks.service().getSpec();
    // A node that is too busy to respond is no reason to check less.
    CompletableFuture<Optional<Served>> probe = probes.probe(task, spec.getAnnotations()).exceptionally(_ -> assumed(spec));
    loop.schedule(TIMEOUT, () -> probe.complete(assumed(spec)));
    return probe.thenApply(served -> served.map(known -> baseline(known, tasks, total)));
  }

  private static Optional<Served> assumed(ServiceSpec spec) {
    Map<String, Integer> routes = Route.of(spec.getAnnotations()).stream().filter(route -> route.redirect().isEmpty())
        .collect(Collectors.toMap(Route::name, _ -> 0, (first, _) -> first));
    return Optional.of(new Served(Specs.declaredPorts(spec), routes)).filter(served -> !served.ports().isEmpty());
  }

  private static Baseline baseline(Served served, ServiceTasks tasks, Counts total) {
    Set<Integer> declared = Specs.declaredPorts(tasks.service().getSpec(), tasks.routes());
    return Baseline.newBuilder().addAllDeclaredPorts(declared).setErrorRatio((double) total.bad() / Math.max(1, total.all()))
        .addAllPorts(served.ports().stream().filter(port -> port < FIRST_EPHEMERAL_PORT || declared.contains(port)).sorted()
            .limit(MAX_PORTS).toList())
        .addAllRoutes(served.statuses().entrySet().stream().filter(route -> route.getValue() < Expectation.SERVER_ERROR)
            .map(Map.Entry::getKey).sorted().toList()).build();
  }
}
