package io.swarmd.dockerapi.object;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.model.port.PublishedRange;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What this node knows about the members of an overlay network, for {@code docker network inspect}
 * (docs/reference/engine/objects.md, 5.8).
 *
 * @param nodes by id; may include nodes of other networks
 * @param endpoints by task id
 * @param services by id
 * @param options of the driver, which the Engine's copy on a worker lacks
 */
public record OverlayMembers(Map<String, NetworkNode> nodes, Map<String, NetworkEndpoint> endpoints,
    Map<String, NetworkService> services, Map<String, String> options) {

  public static final OverlayMembers NONE = new OverlayMembers(Map.of(), Map.of(), Map.of(), Map.of());

  /** Adds {@code Peers}, and if verbose {@code Services}, to a network. As in Docker, empty ones are left out. */
  public void addTo(ObjectNode network, boolean verbose) {
    options.forEach(network.withObjectProperty("Options")::put);
    Stream<String> peers = network.path("Ingress").asBoolean() ? nodes.keySet().stream()
        : endpoints.values().stream().map(NetworkEndpoint::getNodeId).distinct();
    peers.filter(this::isReady).sorted()
        .forEach(id -> network.withArrayProperty("Peers").addObject().put("Name", id).put("IP", nodes.get(id).getDataAddress()));
    if (verbose) {
      endpoints.values().stream().filter(endpoint -> endpoint.getServing() && isReady(endpoint.getNodeId()))
          .sorted(Comparator.comparing(OverlayMembers::name))
          .forEach(endpoint -> addTask(network.withObjectProperty("Services"), endpoint));
    }
  }

  private boolean isReady(String nodeId) {
    return nodes.getOrDefault(nodeId, NetworkNode.getDefaultInstance()).getReady();
  }

  /** Containers without a service are listed under the empty name. */
  private void addTask(ObjectNode byName, NetworkEndpoint endpoint) {
    NetworkService service = services.getOrDefault(endpoint.getServiceId(), NetworkService.getDefaultInstance());
    ObjectNode shown = byName.withObjectProperty(service.getName());
    shown.put("VIP", service.getVirtualAddressesList().stream().findFirst().orElse("<nil>"));
    ArrayNode ports = shown.putArray("Ports");
    endpoint.getIngressPortsList().stream().map(PublishedRange::of).flatMap(PublishedRange::singles)
        .forEach(port -> ports.add("Target: " + port.target() + ", Publish: " + port.ports().first()));
    shown.put("LocalLBIndex", 0).withArrayProperty("Tasks").addObject()
        .put("Name", name(endpoint))
        .put("EndpointID", endpoint.getTaskId())
        .put("EndpointIP", endpoint.getAddressesList().stream().findFirst().orElse("").replaceFirst("/.*", ""))
        .putObject("Info").put("Host IP", nodes.get(endpoint.getNodeId()).getDataAddress());
  }

  private static String name(NetworkEndpoint endpoint) {
    return endpoint.getNamesList().stream().findFirst().orElse(endpoint.getTaskId());
  }
}
