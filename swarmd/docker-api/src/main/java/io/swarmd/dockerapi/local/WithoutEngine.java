package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import java.util.List;
import java.util.function.Supplier;

/**
 * Answers requests about containers and images on a node without a container engine. Lists are empty, so that commands which look
 * everywhere continue with the cluster; nothing can be started (engine sheet, section 12).
 */
public final class WithoutEngine {

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final List<String> LOCAL = List.of("/containers", "/images", "/exec", "/plugins", "/build", "/session",
      "/grpc", "/commit", "/auth");

  private WithoutEngine() {}

  /** Refuses a request without reading its body, since an image may be large. */
  private record Refusal(Supplier<String> absence) implements Routes.Handler {

    @Override
    public Reply answer(Call call) {
      throw new Failure(501, absence.get() + ", or run services with \"docker service create\"");
    }

    @Override
    public boolean readsBody() {
      return false;
    }
  }

  /** @param engine provides the error text */
  public static void routes(Routes routes, LocalEngine engine) {
    Refusal refusal = new Refusal(engine::absence);
    routes.get("/containers/json", call -> Reply.ok(NODES.arrayNode()))
        .get("/images/json", call -> Reply.ok(NODES.arrayNode()))
        .get("/plugins", call -> Reply.ok(NODES.arrayNode()))
        .get("/system/df", call -> Reply.ok(diskUse()))
        .get("/containers/{name}/json", call -> missing("No such container: ", call))
        .get("/images/{name*}/json", call -> missing("No such image: ", call))
        .get("/plugins/{name*}/json", call -> missing("plugin not found: ", call))
        .post("/volumes/prune", refusal).post("/networks/{name}/connect", refusal).post("/networks/{name}/disconnect", refusal);
    for (String path : LOCAL) {
      for (String method : List.of("GET", "POST", "PUT", "DELETE", "HEAD")) {
        routes.on(method, path, refusal).on(method, path + "/{rest*}", refusal);
      }
    }
  }

  private static ObjectNode diskUse() {
    ObjectNode json = NODES.objectNode().put("LayersSize", 0);
    List.of("Images", "Containers", "Volumes", "BuildCache").forEach(json::putArray);
    return json;
  }

  private static Reply missing(String text, Call call) {
    throw Failure.notFound(text + call.variable("name"));
  }
}
