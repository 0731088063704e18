package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.compat.EngineCall;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.Target;
import io.swarmd.model.data.VolumeChecks;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.eclipse.jetty.server.Request;

/**
 * Prunes volumes in place of the Engine, which would also remove those that the swarm keeps. Holding them with a container
 * instead would fail on a full disk, when a prune is needed most.
 *
 * @param kept matches the names of the volumes to skip; throws a {@link Failure} while they are unknown
 */
public record VolumePruning(LocalEngine engine, Predicate<String> kept) {

  private static final String PATH = "/volumes/prune";
  private static final Set<String> FILTERS = Set.of("label", "label!", "all");
  private static final String ANONYMOUS_LABEL = "com.docker.volume.anonymous";
  private static final String UNUSED = "/volumes?filters=" + encoded("{\"dangling\":[\"true\"]}");

  public void routes(Routes routes) {
    routes.post(PATH, this::prune);
  }

  /** Whether the request must not reach the Engine. Volumes in use count too: their containers may be removed at any time. */
  public boolean intercepts(Request request) {
    if (!request.getMethod().equals("POST") || !Target.of(request).path().equals(PATH)) {
      return false;
    }
    try {
      return list("/volumes").stream().anyMatch(this::isKept);
    } catch (Failure unknown) {
      return true;
    }
  }

  /** A machine that has left its swarm runs no agent, and may rejoin with its data. */
  private boolean isKept(JsonNode volume) {
    return Files.exists(Path.of(volume.path("Mountpoint").asText()).resolveSibling(VolumeChecks.STAMP_FILE))
        || kept.test(name(volume));
  }

  private Reply prune(Call call) {
    // Rejects a prune of anonymous volumes if the Engine is too old to label them.
    engine.translate(EngineCall.of("POST", call.target()));
    Filters filters = Filters.of(call, FILTERS);
    boolean all = call.version().before(1, 42) || includesNamed(filters);
    List<String> names = list(UNUSED).stream().filter(volume -> isPlainLocal(volume) && matches(volume, filters, all))
        .filter(volume -> !isKept(volume)).map(VolumePruning::name).toList();
    Map<String, Long> sizes = names.isEmpty() ? Map.of() : sizes();
    ObjectNode report = JsonNodeFactory.instance.objectNode();
    ArrayNode deleted = report.putArray("VolumesDeleted");
    long reclaimed = 0;
    for (String name : names) {
      // Measuring may have taken minutes.
      if (!kept.test(name) && remove(name)) {
        deleted.add(name);
        reclaimed += sizes.getOrDefault(name, 0L);
      }
    }
    return Reply.ok(report.put("SpaceReclaimed", reclaimed));
  }

  private static boolean includesNamed(Filters filters) {
    return switch (String.join(",", filters.get("all")).toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> true;
      case "", "0", "f", "false" -> false;
      default -> throw Failure.invalid("invalid filter 'all': it must be true or false");
    };
  }

  /** Engines prune no others, because that would free no space. */
  private static boolean isPlainLocal(JsonNode volume) {
    return volume.path("Driver").asText().equals("local") && volume.path("Options").isEmpty();
  }

  private static boolean matches(JsonNode volume, Filters filters, boolean all) {
    JsonNode labels = volume.path("Labels");
    boolean isExcluded = filters.has("label!") && hasAll(labels, filters.get("label!"));
    return (all || labels.has(ANONYMOUS_LABEL)) && hasAll(labels, filters.get("label")) && !isExcluded;
  }

  /** Unlike in the filters of swarm objects, {@code KEY=} matches only an empty value. */
  private static boolean hasAll(JsonNode labels, List<String> filters) {
    return filters.stream().map(filter -> filter.split("=", 2))
        .allMatch(pair -> labels.has(pair[0]) && (pair.length == 1 || labels.get(pair[0]).asText().equals(pair[1])));
  }

  private List<JsonNode> list(String target) {
    Reply reply = engine.askForWork("GET", target, Optional.empty()).orElseThrow(() -> new Failure(501, engine.absence()));
    return volumesIn(reply).orElseThrow(() -> new Failure(502, "the Engine of this node did not list its volumes"));
  }

  /** Empty if the Engine fails to measure. From version 1.52 on, the response has another form. */
  private Map<String, Long> sizes() {
    Map<String, Long> sizes = new HashMap<>();
    engine.askForWork("GET", "/v1.41/system/df?type=volume", Optional.empty()).flatMap(VolumePruning::volumesIn)
        .orElse(List.of()).forEach(volume -> sizes.put(name(volume), Math.max(0, volume.at("/UsageData/Size").asLong())));
    return sizes;
  }

  private static Optional<List<JsonNode>> volumesIn(Reply reply) {
    return reply instanceof Reply.Json(int status, JsonNode body) && status == 200
        ? Optional.of(body.path("Volumes").valueStream().toList()) : Optional.empty();
  }

  /** The Engine refuses if a container uses the volume by now. */
  private boolean remove(String name) {
    return engine.askForWork("DELETE", "/volumes/" + encoded(name), Optional.empty()).equals(Optional.of(new Reply.Empty(204)));
  }

  private static String name(JsonNode volume) {
    return volume.path("Name").asText();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
