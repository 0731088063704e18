package io.swarmd.dockerapi.compat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.Failure;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A call whose meaning changed in a version of the API.
 *
 * @param minor the version is 1.{@code minor}
 * @param call a pattern for method and path
 * @param translator translates the call for the Engine
 */
record ApiChange(int minor, String call, UnaryOperator<EngineCall> translator) {

  static final List<ApiChange> ALL = List.of(
      new ApiChange(42, "POST /volumes/prune", ApiChange::pruneAllVolumes),
      new ApiChange(44, "POST /containers/create", ApiChange::macAddressOfContainer),
      new ApiChange(44, "POST /networks/create", ApiChange::checkDuplicate),
      new ApiChange(48, "POST /build/prune", call -> call.renamed("reserved-space", "keep-storage", value -> value)));

  private static final JsonMapper JSON = new JsonMapper();
  private static final String ALL_VOLUMES = "all";
  private static final Set<String> YES = Set.of("1", "t", "T", "true", "True", "TRUE");

  boolean appliesTo(EngineCall original) {
    return (original.method() + " " + original.path()).matches(call);
  }

  /** Older Engines always remove named volumes, too, and cannot tell them apart. */
  private static EngineCall pruneAllVolumes(EngineCall call) {
    boolean isAll = call.values("filters").stream().map(ApiChange::filters).map(filters -> filters.path(ALL_VOLUMES))
        .anyMatch(all -> all.isArray() ? !all.isEmpty() && YES.contains(all.path(0).asText())
            : all.properties().stream().anyMatch(value -> YES.contains(value.getKey())));
    if (!isAll) {
      throw Failure.invalid("keeping volumes that have a name needs API version 1.42, and the Engine of this node is older; "
          + "to remove them too, give the filter all=true (docker volume prune --all)");
    }
    return call.renamed("filters", "filters", text -> filters(text).without(ALL_VOLUMES).toString());
  }

  static ObjectNode filters(String text) {
    try {
      if (JSON.readTree(text) instanceof ObjectNode filters) {
        return filters;
      }
    } catch (JsonProcessingException malformed) {
      // Rejected below, like all other values that are not JSON objects.
    }
    throw Failure.invalid("invalid filters: they must be an object such as {\"label\":{\"a=b\":true}}");
  }

  /** Older Engines read the MAC address from the container, not from its endpoint in a network. */
  private static EngineCall macAddressOfContainer(EngineCall call) {
    if (!(call.body() instanceof ObjectNode given)) {
      return call;
    }
    ObjectNode body = given.deepCopy();
    JsonNode place = body.at("/NetworkingConfig/EndpointsConfig").path(MultiNetworkCreate.main(body));
    return place.path("MacAddress").asText("").isEmpty() ? call
        : call.with(body.set("MacAddress", ((ObjectNode) place).remove("MacAddress")));
  }

  /** Without this option an Engine could create two networks of the same name. */
  private static EngineCall checkDuplicate(EngineCall call) {
    return call.body() instanceof ObjectNode body ? call.with(body.deepCopy().put("CheckDuplicate", true)) : call;
  }
}
