package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.swarmd.dockerapi.compat.EngineCall;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.JsonStream;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import java.util.Map;
import java.util.Optional;

/**
 * The routes for this node's containers and images on the viewer socket (docs/reference/teams/docker-api.md, 4.5). All responses
 * are filtered.
 */
public final class ViewerRoutes {

  private final LocalEngine engine;
  private final CopiedNetworks copies;
  private final EngineRequests.NetworkIds networks;

  /** @param engine of {@link LocalEngine#viewed} */
  public ViewerRoutes(LocalEngine engine) {
    this.engine = engine;
    this.copies = new CopiedNetworks(engine);
    this.networks = new EngineRequests.NetworkIds(copies);
  }

  public void routes(Routes routes) {
    routes.get("/containers/json", this::list)
        .get("/containers/{name}/json", call -> withNetworks(query(call.target(), "No such container: " + call.variable("name"))))
        .get("/containers/{name}/stats", this::stats)
        .get("/images/json", call -> queryList(call.target()))
        .get("/images/{name*}/json", call -> query(call.target(), "No such image: " + call.variable("name")));
  }

  private Reply list(Call call) {
    ContainerFilters filters =
        ContainerFilters.of(EngineCall.of("GET", call.target()), () -> copies.clusterIds().orElse(Map.of()));
    Reply reply = withNetworks(queryList(filters.call().address()));
    return reply instanceof Reply.Json(int status, JsonNode found) && status == 200 ? Reply.ok(filters.select(found)) : reply;
  }

  private Reply queryList(String target) {
    return engine.ask("GET", target, Optional.empty()).orElseGet(() -> Reply.ok(JsonNodeFactory.instance.arrayNode()));
  }

  /** @param missing the error of a node without an Engine */
  private Reply query(String target, String missing) {
    return engine.ask("GET", target, Optional.empty()).orElseThrow(() -> Failure.notFound(missing));
  }

  private Reply withNetworks(Reply reply) {
    return reply instanceof Reply.Json(int status, JsonNode found) && status == 200
        ? Reply.ok(ShownContainers.forClient(found, networks::of)) : reply;
  }

  /** Uses the container's id, so that the stream's path contains no client input. */
  private Reply stats(Call call) {
    EngineCall engineCall = EngineCall.of("GET", call.target());
    Reply found = query(engineCall.path().replaceFirst("stats$", "json"), "No such container: " + call.variable("name"));
    if (!(found instanceof Reply.Json(int status, JsonNode container) && status == 200)) {
      return found;
    }
    String target = new EngineCall("GET", engineCall.version(), "/containers/" + container.path("Id").asText() + "/stats",
        engineCall.query(), engineCall.body()).address();
    // docker waits only 2 s for stats after the headers, and an Engine needs that long for one sample.
    if (call.query().containsKey("stream") && !call.on("stream")) {
      return query(target, "No such container: " + call.variable("name"));
    }
    return new Reply.Stream("application/json", (out, client) -> {
      try (Following stats = engine.follow(target, line -> JsonStream.LINES.write(out, line))) {
        client.onGone(stats::close);
        stats.await();
      }
    });
  }
}
