package io.swarmd.dockerapi.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.ApiVersion;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Translates between an old client and an Engine that rejects the client's version: requests so that they keep their meaning,
 * responses so that they contain the old fields (docs/reference/engine/calls-and-errors.md, 1.5). Requests use the oldest version
 * that the Engine accepts, as it is closest to the client's.
 */
public final class OlderClient {

  private static final String CREATE = "POST /containers/create";
  private static final String ALL = "all";
  private static final String FILTERS = "filters";

  private static final List<ApiChange> CHANGES = List.of(
      new ApiChange(41, "GET /images/json", OlderClient::imagesByName),
      new ApiChange(42, "POST /volumes/prune", OlderClient::pruneAllVolumes),
      new ApiChange(42, "GET /containers/[^/]+/attach/ws", call ->
          call.withParameter("stdin", Optional.of("1")).withParameter("stdout", Optional.of("1")).withParameter("stderr",
              Optional.of("1"))),
      new ApiChange(42, CREATE, call -> eachMount(call, OlderClient::dropOptionsOfOtherTypes)),
      new ApiChange(44, CREATE, call -> eachMount(call, OlderClient::keepWritableBelow)),
      new ApiChange(44, CREATE, OlderClient::macAddressOfEndpoint));

  private OlderClient() {}

  /**
   * Translates a call to the oldest version that the Engine accepts. Calls older than any version supported here are left for the
   * Engine to refuse.
   */
  public static EngineCall translate(EngineCall call, ApiVersion oldest) {
    if (call.version().compareTo(oldest) >= 0 || call.version().compareTo(ApiVersion.OLDEST) < 0) {
      return call;
    }
    EngineCall changed = call;
    for (ApiChange change : CHANGES) {
      boolean isBetween = call.version().before(1, change.minor()) && !oldest.before(1, change.minor());
      changed = isBetween && change.appliesTo(call) ? change.translator().apply(changed) : changed;
    }
    return changed.withVersion(oldest);
  }

  private static EngineCall imagesByName(EngineCall call) {
    return call.values("filter").stream().findFirst().map(name -> {
      ObjectNode filters = filters(call);
      add(filters, "reference", name);
      return call.withParameter("filter", Optional.empty()).withParameter(FILTERS, Optional.of(filters.toString()));
    }).orElse(call);
  }

  private static EngineCall pruneAllVolumes(EngineCall call) {
    ObjectNode filters = filters(call);
    add(filters, ALL, "true");
    return call.withParameter(FILTERS, Optional.of(filters.toString()));
  }

  private static ObjectNode filters(EngineCall call) {
    return call.values(FILTERS).stream().filter(text -> !text.isBlank()).findFirst().map(ApiChange::filters)
        .orElseGet(JsonNodeFactory.instance::objectNode);
  }

  /** Engines accept filter values as lists or as objects, but not both in one request. */
  private static void add(ObjectNode filters, String name, String value) {
    boolean hasLists = filters.properties().stream().anyMatch(filter -> filter.getValue().isArray());
    if (hasLists) {
      filters.withArray(name).add(value);
    } else {
      filters.withObjectProperty(name).put(value, true);
    }
  }

  private static EngineCall eachMount(EngineCall call, Consumer<ObjectNode> change) {
    if (call.body().at("/HostConfig/Mounts").isEmpty()) {
      return call;
    }
    JsonNode body = call.body().deepCopy();
    body.at("/HostConfig/Mounts").forEach(mount -> {
      if (mount instanceof ObjectNode given) {
        change.accept(given);
      }
    });
    return call.with(body);
  }

  /** Engines used to ignore these options, and now reject them. */
  private static void dropOptionsOfOtherTypes(ObjectNode mount) {
    String own = mount.path("Type").asText();
    List.of("bind", "volume", "tmpfs").stream().filter(type -> !type.equals(own))
        .forEach(type -> mount.remove(Character.toUpperCase(type.charAt(0)) + type.substring(1) + "Options"));
  }

  /** Mounts below a read-only directory used to stay writable. */
  private static void keepWritableBelow(ObjectNode mount) {
    if (mount.path("Type").asText().equals("bind") && mount.path("ReadOnly").asBoolean()) {
      ObjectNode options = mount.path("BindOptions") instanceof ObjectNode given ? given : mount.putObject("BindOptions");
      options.put("ReadOnlyNonRecursive", true);
    }
  }

  /** The MAC address moved from the container to its endpoint in the first network. */
  private static EngineCall macAddressOfEndpoint(EngineCall call) {
    if (call.body().path("MacAddress").asText("").isEmpty() || !(call.body().deepCopy() instanceof ObjectNode body)) {
      return call;
    }
    String network = MultiNetworkCreate.main(body);
    ObjectNode networking = body.path("NetworkingConfig") instanceof ObjectNode given ? given
        : body.putObject("NetworkingConfig");
    ObjectNode places = networking.path("EndpointsConfig") instanceof ObjectNode given ? given
        : networking.putObject("EndpointsConfig");
    String name = network.isEmpty() ? "default" : network;
    ObjectNode place = places.path(name) instanceof ObjectNode given ? given : places.putObject(name);
    place.set("MacAddress", body.remove("MacAddress"));
    return call.with(body);
  }

  /** Returns the translation of a successful response; empty if none is needed. */
  public static Optional<UnaryOperator<JsonNode>> responseTranslator(EngineCall original, EngineCall translated) {
    boolean tellsOfImages = original.method().equals("GET") && original.path().matches("/images/(.+/)?json|/system/df");
    if (!tellsOfImages || !original.version().before(1, 44) || translated.version().before(1, 44)) {
      return Optional.empty();
    }
    return Optional.of(answer -> {
      Iterable<JsonNode> images = answer.isArray() ? answer : answer.has("Images") ? answer.path("Images") : List.of(answer);
      for (JsonNode image : images) {
        if (image instanceof ObjectNode shown && shown.has("Size")) {
          shown.set("VirtualSize", shown.path("Size"));
        }
        if (answer.isArray() && original.version().before(1, 43)) {
          nameNone(image.path("RepoTags"), "<none>:<none>");
          nameNone(image.path("RepoDigests"), "<none>@<none>");
        }
      }
      return answer;
    });
  }

  private static void nameNone(JsonNode names, String none) {
    if (names instanceof ArrayNode given && given.isEmpty()) {
      given.add(none);
    }
  }

  /** Multiplexed streams had no content type of their own before 1.42. */
  public static String contentType(String type, ApiVersion client) {
    return client.before(1, 42) ? type.replace("vnd.docker.multiplexed-stream", "vnd.docker.raw-stream") : type;
  }
}
