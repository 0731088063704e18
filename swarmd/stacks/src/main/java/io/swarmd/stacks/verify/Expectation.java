package io.swarmd.stacks.verify;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.model.route.Route;
import io.swarmd.model.update.HealthChecks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.stack.TaskProbes.Served;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the tasks of a new version must serve, because the old ones did. Pure.
 *
 * @param needsAnyPort whether they must listen at all
 * @param fixedPorts all declared ports, if the old tasks lacked some; a version that listens on these needs no others
 */
record Expectation(Set<Integer> ports, Set<String> routes, boolean needsAnyPort, Set<Integer> fixedPorts) {

  static final int SERVER_ERROR = 500;
  static final Expectation NOTHING = new Expectation(Set.of(), Set.of(), false, Set.of());

  /** @param isRollback then the baseline is of a version that may listen on wrong ports */
  static Expectation of(Baseline old, ServiceSpec next, List<Route> nextRoutes, boolean isRollback) {
    if (HealthChecks.isDefinedIn(next)) {
      return NOTHING;
    }
    Set<Integer> declared = Specs.declaredPorts(next, nextRoutes);
    Set<Integer> ports = new TreeSet<>(old.getPortsList());
    boolean hasMoved = ports.removeIf(port -> old.getDeclaredPortsList().contains(port) && !declared.contains(port));
    if (hasMoved) {
      declared.stream().filter(port -> !old.getDeclaredPortsList().contains(port)).forEach(ports::add);
    }
    if (isRollback) {
      ports.retainAll(declared);
    }
    Set<String> routes = new TreeSet<>(old.getRoutesList());
    routes.retainAll(nextRoutes.stream().map(Route::name).toList());
    boolean wasBroken = !old.getPortsList().containsAll(old.getDeclaredPortsList());
    return new Expectation(ports, routes, isRollback && old.getPortsCount() > 0, wasBroken ? declared : Set.of());
  }

  /** What the task certainly does wrong. */
  Optional<String> fault(Served served) {
    String actual = served.ports().isEmpty() ? ""
        : ", only on " + served.ports().stream().sorted().map(Object::toString).collect(Collectors.joining(", "));
    boolean isFixed = !fixedPorts.isEmpty() && served.ports().containsAll(fixedPorts);
    return ports.stream().filter(port -> !isFixed && !served.ports().contains(port)).findFirst()
        .map(port -> "does not listen on port " + port + actual)
        .or(() -> Optional.of("listens on no port").filter(_ -> needsAnyPort && served.ports().isEmpty()))
        .or(() -> routes.stream().filter(route -> served.statuses().getOrDefault(route, 0) >= SERVER_ERROR).findFirst()
            .map(route -> "responds to " + route + " with status " + served.statuses().get(route)));
  }

  /** Like {@link #fault}, and includes requests that timed out. */
  Optional<String> unmet(Served served) {
    return fault(served).or(() -> routes.stream().filter(route -> !served.statuses().containsKey(route)).findFirst()
        .map(route -> "does not respond to " + route));
  }
}
