package io.swarmd.swarmctl.stack;

import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.model.route.Route;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts {@code x-route} to the label {@code swarmd.route}, adding details from the Compose file. */
final class RouteLabel {

  private static final String ATTRIBUTE = "x-route";

  private RouteLabel() {}

  /**
   * Empty if the service has no routes.
   *
   * @param problems collects errors
   */
  static Optional<String> of(Project project, Service service, List<Problem> problems) {
    String labelled = service.deploy().labels().get(Route.LABEL);
    Object written = labelled != null ? labelled : service.extensions().get(ATTRIBUTE);
    if (written == null) {
      return Optional.empty();
    }
    try {
      List<Route> routes = Route.parseAll(text(written));
      List<Route> completed = routes.stream().map(route -> route.with(port(route, service), secret(route.cert(), project),
          secret(route.users(), project))).toList();
      // A label that needs nothing stays as docker stack deploy writes it.
      return Optional.of(labelled != null && completed.equals(routes) ? labelled
          : completed.stream().map(Route::toString).collect(Collectors.joining(", ")));
    } catch (IllegalArgumentException wrong) {
      problems.add(labelled != null
          ? project.problem("has an invalid label " + Route.LABEL + ": " + wrong.getMessage(), "services", service.name(),
              "deploy",
              "labels")
          : project.problem("is invalid: " + wrong.getMessage(), "services", service.name(), ATTRIBUTE));
      return Optional.empty();
    }
  }

  private static String text(Object written) {
    List<?> items = written instanceof List<?> list ? list : List.of(written);
    return items.stream().map(item -> switch (item) {
      case String route -> route;
      case Map<?, ?> route -> RouteMapping.toLabel(route);
      case null, default ->
          throw new IllegalArgumentException("write a route such as shop.example.com, a mapping with host, or a list of them");
    }).collect(Collectors.joining(","));
  }

  /** Managers know the published ports, but not those of {@code expose}. */
  private static int port(Route route, Service service) {
    List<String> exposed = service.networking().expose().stream().filter(port -> !port.endsWith("/udp"))
        .map(port -> port.replace("/tcp", "")).toList();
    List<String> all = Stream.concat(exposed.stream(), service.networking().ports().stream()
        .filter(port -> port.protocol().equals("tcp")).map(port -> Integer.toString(port.target()))).distinct().toList();
    return route.port() == 0 && route.redirect().isEmpty() && !exposed.isEmpty() && all.size() == 1
        && all.getFirst().matches("\\d{1,5}") ? Integer.parseInt(all.getFirst()) : route.port();
  }

  /** A secret of the file has another name in the swarm. */
  private static String secret(String key, Project project) {
    return project.secrets().containsKey(key) ? project.secrets().get(key).name() : key;
  }
}
