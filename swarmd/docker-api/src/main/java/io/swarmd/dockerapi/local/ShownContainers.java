package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.network.EngineCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Replaces copied networks by the cluster's networks in the containers that an Engine lists, and hides secrets in them. */
final class ShownContainers {

  private static final String ID = "NetworkID";
  private static final String OPTIONS = "DriverOpts";

  private ShownContainers() {}

  /**
   * Takes one container or a list.
   *
   * @param clusterIds returns the cluster's ids of copied networks; called only for networks whose id no container contains
   */
  static JsonNode forClient(JsonNode containers, Function<Set<String>, Map<String, String>> clusterIds) {
    hideSecrets(containers.path("Config"));
    List<JsonNode> places = new ArrayList<>();
    (containers.isArray() ? containers : List.of(containers))
        .forEach(container -> container.path("NetworkSettings").path("Networks").forEach(places::add));
    Set<String> unnamed = places.stream().filter(place -> !place.path(OPTIONS).has(EngineCopy.NETWORK))
        .map(place -> place.path(ID).asText()).filter(id -> !id.isEmpty()).collect(Collectors.toSet());
    translateNetworks(places, unnamed.isEmpty() ? Map.of() : clusterIds.apply(unnamed));
    return containers;
  }

  /** Only the inspection of a single container has its environment. */
  private static void hideSecrets(JsonNode config) {
    if (config.path("Labels").has(SecretVariables.LABEL) && config.path("Env") instanceof ArrayNode environment) {
      List<String> secret = List.of(config.path("Labels").path(SecretVariables.LABEL).asText().split(",", -1));
      for (int at = 0; at < environment.size(); at++) {
        String name = environment.get(at).asText().split("=", 2)[0];
        if (secret.contains(name)) {
          environment.set(at, name + "=(secret)");
        }
      }
    }
  }

  private static void translateNetworks(List<JsonNode> places, Map<String, String> clusterIds) {
    for (JsonNode place : places) {
      String id = place.path(OPTIONS).path(EngineCopy.NETWORK).asText(clusterIds.getOrDefault(place.path(ID).asText(), ""));
      if (!id.isEmpty() && place instanceof ObjectNode shown) {
        shown.put(ID, id);
        EndpointFields.translateForClient(shown);
      } else if (EndpointFields.isTranslated(place) && place instanceof ObjectNode shown) {
        EndpointFields.translateForClient(shown);
      }
    }
  }
}
