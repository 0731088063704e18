package io.swarmd.dockerapi.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps requests to handlers. Paths contain variables, as in {@code /services/{id}/logs}; {@code {name*}} also matches slashes.
 * The first matching route is used.
 */
public final class Routes {

  /** Answers a request, on a thread that may block. */
  public interface Handler {

    /** @throws Failure when the request is refused */
    Reply answer(Call call);

    /** Whether to parse the body as JSON. */
    default boolean readsBody() {
      return true;
    }
  }

  record Found(Handler handler, Map<String, String> variables) {}

  private record Route(String method, Pattern path, List<String> variables, Handler handler) {

    Optional<Found> match(String asked, String path) {
      Matcher matcher = this.path.matcher(path);
      if (!method.equals(asked) || !matcher.matches()) {
        return Optional.empty();
      }
      Map<String, String> values = new LinkedHashMap<>();
      for (int index = 0; index < variables.size(); index++) {
        values.put(variables.get(index), matcher.group(index + 1));
      }
      return Optional.of(new Found(handler, values));
    }
  }

  private static final Pattern VARIABLE = Pattern.compile("\\{([a-z]+)(\\*?)}");

  private final List<Route> routes = new ArrayList<>();

  public Routes get(String path, Handler handler) {
    return on("GET", path, handler);
  }

  public Routes post(String path, Handler handler) {
    return on("POST", path, handler);
  }

  public Routes delete(String path, Handler handler) {
    return on("DELETE", path, handler);
  }

  public Routes on(String method, String path, Handler handler) {
    List<String> variables = VARIABLE.matcher(path).results().map(found -> found.group(1)).toList();
    String pattern = VARIABLE.matcher(path).replaceAll(found -> found.group(2).isEmpty() ? "([^/]+)" : "(.+)");
    routes.add(new Route(method, Pattern.compile(pattern), variables, handler));
    return this;
  }

  /** Wraps the handlers of the matching routes so far. They must be ones that read the body. */
  public Routes around(String method, String pathPrefix, BiFunction<Call, Handler, Reply> wrapper) {
    routes.replaceAll(route -> route.method.equals(method) && route.path.pattern().startsWith(pathPrefix)
        ? new Route(method, route.path, route.variables, call -> wrapper.apply(call, route.handler)) : route);
    return this;
  }

  /** Adds a {@code HEAD} route for each {@code GET} route so far. For streams it only says that they exist. */
  public Routes withHeads() {
    List.copyOf(routes).stream().filter(route -> route.method.equals("GET")).forEach(route ->
        routes.add(new Route("HEAD", route.path, route.variables, call -> {
          Reply reply = route.handler.answer(call);
          return reply instanceof Reply.Stream ? Reply.ok() : reply;
        })));
    return this;
  }

  public boolean has(String method, String path) {
    return find(method, path).isPresent();
  }

  Optional<Found> find(String method, String path) {
    return routes.stream().flatMap(route -> route.match(method, path).stream()).findFirst();
  }
}
