package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.Failure;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Connects manually started Podman containers to cluster networks. Podman cannot have a copy of such a network, but it can start
 * a container in a network namespace that this node has prepared.
 */
final class PodmanNetworks {

  private static final int NOT_IMPLEMENTED = 501;
  private static final JsonMapper JSON = new JsonMapper();

  private final LocalEngine engine;
  private final NamespacePreparer preparer;

  /** Prepares a namespace; see {@link io.swarmd.dockerapi.swarm.NodeLife#enter}. */
  interface NamespacePreparer {
    boolean enter(String network, List<String> names, List<String> addresses, ObjectNode request);
  }

  PodmanNetworks(LocalEngine engine, NamespacePreparer preparer) {
    this.engine = engine;
    this.preparer = preparer;
  }

  boolean isPodman() {
    return engine.isPodman();
  }

  private boolean isPodmanNetwork(String network) {
    return engine.show("/networks/" + URLEncoder.encode(network, StandardCharsets.UTF_8)).isPresent();
  }

  /**
   * @param references the networks in the request
   * @throws Failure if the request needs a feature that such a namespace lacks
   */
  NetworkedContainers.Prepared create(String target, byte[] body, ObjectNode request, List<String> references)
      throws JsonProcessingException {
    List<String> others = references.stream().filter(reference -> !isPodmanNetwork(reference)).toList();
    if (others.isEmpty()) {
      return new NetworkedContainers.Prepared(target, body);
    }
    String network = others.getFirst();
    boolean hasPorts = !request.path("HostConfig").path("PortBindings").isEmpty();
    if (references.size() > 1 || hasPorts) {
      throw new Failure(NOT_IMPLEMENTED, "Podman cannot attach a container to swarm network " + network + " and "
          + (hasPorts ? "publish its ports: omit --publish" : "another network: name one network") + ", or create a service");
    }
    ObjectNode endpoint = request.path("NetworkingConfig").path("EndpointsConfig").path(network) instanceof ObjectNode given
        ? given.deepCopy() : JSON.createObjectNode();
    EndpointFields.Attachment wanted = EndpointFields.translate(endpoint, NetworkedContainers.nameIn(target), List.of());
    return preparer.enter(network, wanted.names(), wanted.addresses(), request)
        ? new NetworkedContainers.Prepared(target, JSON.writeValueAsBytes(request))
        : new NetworkedContainers.Prepared(target, body); // Podman reports the unknown network
  }

  /** @throws Failure for a network that is not Podman's own */
  NetworkedContainers.Prepared connect(String target, byte[] body, String network) {
    if (isPodmanNetwork(network)) {
      return new NetworkedContainers.Prepared(target, body);
    }
    throw new Failure(NOT_IMPLEMENTED, "Podman cannot connect a container to network " + network
        + ", or disconnect it, once it is "
        + "created: give --network to docker run");
  }
}
