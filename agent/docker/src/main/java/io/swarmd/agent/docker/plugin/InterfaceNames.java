package io.swarmd.agent.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.agent.network.TaskNetworks;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names that users request for interfaces. An Engine lets plugins choose only a prefix, so the interface is renamed inside
 * the container. Calls for one endpoint must not overlap.
 */
final class InterfaceNames {

  private static final Logger log = LoggerFactory.getLogger(InterfaceNames.class);
  private static final String OPTION = "com.docker.network.endpoint.ifname";
  private static final Pattern VALID = Pattern.compile("(?!\\.{1,2}$)[\\p{Graph}&&[^/:%]]{1,15}");

  /** @param namespacePaths empty until the container joins */
  private record Request(ContainerEndpoint endpoint, String name, List<Path> namespacePaths) {}

  private final TaskNetworks networks;
  private final Map<String, Request> pending = new ConcurrentHashMap<>();

  InterfaceNames(TaskNetworks networks) {
    this.networks = networks;
  }

  /** Reads the name from an endpoint's driver options, and rejects one that the kernel would not accept. */
  static Optional<String> parse(JsonNode options) {
    String name = options.path(OPTION).asText("");
    if (name.isEmpty()) {
      return Optional.empty();
    }
    if (!VALID.matcher(name).matches()) {
      throw new IllegalArgumentException("invalid " + OPTION + ": use at most 15 characters, without spaces, /, : and %");
    }
    return Optional.of(name);
  }

  void request(ContainerEndpoint endpoint, String name) {
    pending.put(endpoint.id(), new Request(endpoint, name, List.of()));
  }

  void joined(String endpointId, String sandboxKey) {
    pending.computeIfPresent(endpointId,
        (_, request) -> new Request(request.endpoint(), request.name(), EngineNamespaces.candidatePaths(sandboxKey)));
  }

  /** A failure is only logged, because the Engine ignores errors at this point. */
  void apply(String endpointId) {
    Request request = pending.get(endpointId);
    if (request == null) {
      return;
    }
    try {
      Optional<Path> namespace = EngineNamespaces.find(request.namespacePaths());
      if (namespace.isPresent() && networks.renameInterface(request.endpoint(), namespace.get(), request.name())) {
        forget(endpointId);
      }
    } catch (RuntimeException failure) {
      forget(endpointId);
      log.warn("a container's interface cannot be named {}: {}", request.name(), failure.getMessage());
    }
  }

  void forget(String endpointId) {
    pending.remove(endpointId);
  }
}
