package io.swarmd.dockerapi.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The creation of a container in several networks. Before 1.44 an Engine creates it in one network, and it has to be connected to
 * the others afterwards.
 *
 * @param container the request to create it, with at most one network
 * @param others the requests to connect it, by network
 */
public record MultiNetworkCreate(JsonNode container, Map<String, JsonNode> others) {

  private static final String ENDPOINTS = "/NetworkingConfig/EndpointsConfig";

  /** @param container the request to create it */
  public static MultiNetworkCreate split(EngineCall original, EngineCall translated, JsonNode container) {
    boolean isLate = !original.version().before(1, 44) && translated.version().before(1, 44);
    if (!isLate || container.at(ENDPOINTS).size() < 2) {
      return new MultiNetworkCreate(container, Map.of());
    }
    ObjectNode first = container.deepCopy();
    ObjectNode places = (ObjectNode) first.at(ENDPOINTS);
    String main = main(first);
    Map<String, JsonNode> others = new LinkedHashMap<>();
    places.properties().stream().filter(place -> !place.getKey().equals(main))
        .forEach(place -> others.put(place.getKey(), place.getValue()));
    places.remove(others.keySet());
    return new MultiNetworkCreate(first, others);
  }

  /** Returns the network in {@code HostConfig.NetworkMode}, else the first one; empty when there is none. */
  static String main(JsonNode container) {
    JsonNode places = container.at(ENDPOINTS);
    String mode = container.at("/HostConfig/NetworkMode").asText();
    return places.has(mode) || places.isEmpty() ? mode : places.fieldNames().next();
  }
}
