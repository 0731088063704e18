package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Network;
import io.swarmd.model.network.EngineCopy;
import io.swarmd.model.time.WireTime;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Copies of the cluster's networks in this node's Engine, which its containers need. Clients see the cluster's network instead of
 * the copy: programs look for networks by the ids that managers return, and for the scope {@code swarm}.
 */
public record CopiedNetworks(LocalEngine engine) {

  private static final String COPIES = "/networks?filters="
      + URLEncoder.encode("{\"driver\":[\"" + EngineCopy.DRIVER + "\"]}", StandardCharsets.UTF_8);

  /** Empty if the Engine does not respond. */
  private Optional<List<JsonNode>> copies() {
    return engine.show(COPIES).map(networks -> networks.valueStream().filter(CopiedNetworks::isCopy).toList());
  }

  /** Whether the Engine's network is a copy of one of the cluster's. */
  public static boolean isCopy(JsonNode network) {
    return !clusterId(network).isEmpty();
  }

  /** Returns the cluster's id of a copied network; empty for the Engine's own networks. */
  public static String clusterId(JsonNode network) {
    return network.path("Labels").path(EngineCopy.LABEL).asText();
  }

  /** Maps the ids of copies to cluster network ids; empty if the Engine does not respond. */
  Optional<Map<String, String>> clusterIds() {
    return copies().map(copies -> {
      Map<String, String> ids = new LinkedHashMap<>();
      copies.forEach(copy -> ids.put(copy.path("Id").asText(), clusterId(copy)));
      return ids;
    });
  }

  /** Removes the copy of a network that the cluster no longer has. If the Engine refuses, the agent removes it later. */
  public void remove(String clusterId) {
    copies().orElse(List.of()).stream().filter(copy -> clusterId(copy).equals(clusterId))
        .forEach(copy -> engine.ask("DELETE", "/networks/" + copy.path("Id").asText(), Optional.empty()));
  }

  /** Returns the networks that this node knows without a manager. */
  public List<Network> known() {
    return copies().orElse(List.of()).stream().map(CopiedNetworks::network).toList();
  }

  static Network network(JsonNode copy) {
    Map<String, String> options = new LinkedHashMap<>();
    copy.path("Options").properties().forEach(option -> options.put(option.getKey(), option.getValue().asText()));
    Network.Builder network = EngineCopy.network(copy.path("Name").asText(), options).toBuilder().setId(clusterId(copy));
    network.getSpecBuilder().setInternal(copy.path("Internal").asBoolean());
    network.getMetaBuilder().setCreatedAt(time(copy.path("Created").asText()));
    return network.build();
  }

  private static Timestamp time(String text) {
    try {
      return WireTime.timestamp(OffsetDateTime.parse(text).toInstant());
    } catch (DateTimeException unknown) {
      return Timestamp.getDefaultInstance();
    }
  }

  /** Returns this node's containers in a network, as the Engine shows them; missing when it has no copy. */
  public JsonNode containers(Network network) {
    return engine.show("/networks/" + URLEncoder.encode(network.getSpec().getAnnotations().getName(), StandardCharsets.UTF_8))
        .filter(copy -> clusterId(copy).equals(network.getId())).map(copy -> copy.path("Containers"))
        .orElseGet(MissingNode::getInstance);
  }
}
