package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.EngineCopy;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares requests that put a container into a network of the cluster. The Engine needs a copy of the network first, and some
 * options must go to the copy's driver, as the Engine would not pass them on.
 */
final class NetworkedContainers {

  /** Network modes that Engines define themselves. */
  private static final Set<String> MODES = Set.of("", "default", "bridge", "host", "none");
  private static final String CONTAINER_MODE_PREFIX = "container:";

  private static final Pattern CONNECT = Pattern.compile("(.*/networks/)([^/?]+)(/(dis)?connect.*)");
  private static final Pattern NAME = Pattern.compile("[?&]name=([^&]+)");
  private static final JsonMapper JSON = new JsonMapper();

  private final LocalEngine engine;
  private final Function<String, Optional<String>> cluster;
  private final PodmanNetworks podmanNetworks;

  /**
   * @param cluster copies a network to the Engine, by id or name, and returns its name; empty when the cluster does not have it
   */
  NetworkedContainers(LocalEngine engine, Function<String, Optional<String>> cluster) {
    this(engine, cluster, new PodmanNetworks(engine, (network, names, addresses, request) -> false));
  }

  /** @param podmanNetworks used instead of network copies with Podman */
  NetworkedContainers(LocalEngine engine, Function<String, Optional<String>> cluster, PodmanNetworks podmanNetworks) {
    this.engine = engine;
    this.cluster = cluster;
    this.podmanNetworks = podmanNetworks;
  }

  private static boolean isNetwork(String reference) {
    return !MODES.contains(reference) && !reference.startsWith(CONTAINER_MODE_PREFIX);
  }

  /** Returns the network modes and networks that a request for a new container names. */
  private static Set<String> references(ObjectNode request) {
    Set<String> references = new LinkedHashSet<>(List.of(request.path("HostConfig").path("NetworkMode").asText()));
    request.path("NetworkingConfig").path("EndpointsConfig").fieldNames().forEachRemaining(references::add);
    return references;
  }

  /** Returns the Engine's name for a network of the cluster; empty for the Engine's own networks and unknown ones. */
  private Optional<String> copy(String reference) {
    return copy(reference, _ -> { });
  }

  private Optional<String> copy(String reference, Consumer<JsonNode> ifCopied) {
    if (!isNetwork(reference)) {
      return Optional.empty();
    }
    Optional<JsonNode> known = engine.show("/networks/" + encoded(reference));
    if (known.isEmpty()) {
      return cluster.apply(reference);
    }
    Optional<JsonNode> copy = known.filter(network -> network.path("Driver").asText().equals(EngineCopy.DRIVER));
    copy.ifPresent(ifCopied);
    return copy.map(network -> network.path("Name").asText());
  }

  /** A network without running containers may have been removed and created again. The agent then replaces the copy. */
  private void refreshIfUnused(JsonNode copy) {
    if (copy.path("Containers").isEmpty()) {
      try {
        var _ = cluster.apply(copy.path("Name").asText());
      } catch (Failure unconfirmed) {
        // The container can still be created. Starting it queries the managers again and reports the error.
      }
    }
  }

  /**
   * The request for the Engine.
   *
   * @param target with its query
   */
  record Prepared(String target, byte[] body) {}

  /**
   * Translates a request that creates, connects or disconnects a container. Requests without a network of the cluster stay the
   * same.
   */
  Prepared prepare(String target, byte[] body) {
    Matcher connect = CONNECT.matcher(target);
    try {
      if (!(JSON.readTree(body) instanceof ObjectNode request)) {
        return new Prepared(target, body);
      }
      Set<String> references = connect.matches() ? Set.of(URLDecoder.decode(connect.group(2), StandardCharsets.UTF_8))
          : references(request);
      if (references.stream().anyMatch(NetworkedContainers::isNetwork) && podmanNetworks.isPodman()) {
        return connect.matches() ? podmanNetworks.connect(target, body, references.iterator().next())
            : podmanNetworks.create(target, body, request, references.stream().filter(NetworkedContainers::isNetwork).toList());
      }
      if (!connect.matches()) {
        return create(request, nameIn(target))
            ? new Prepared(target, JSON.writeValueAsBytes(request)) : new Prepared(target, body);
      }
      String network = references.iterator().next();
      boolean connects = connect.group(4) == null;
      Optional<String> copy = connects ? copy(network, this::refreshIfUnused) : copy(network);
      if (copy.isEmpty()) {
        return new Prepared(target, body);
      }
      if (connects) {
        prepareConnect(copy.get(), request);
      }
      return new Prepared(connect.group(1) + encoded(copy.get()) + connect.group(3), JSON.writeValueAsBytes(request));
    } catch (IOException malformed) {
      return new Prepared(target, body); // the Engine reports the error
    }
  }

  /** The container name in a request's query; empty if there is none. */
  static String nameIn(String target) {
    Matcher named = NAME.matcher(target);
    return named.find() ? withoutSlash(URLDecoder.decode(named.group(1), StandardCharsets.UTF_8)) : "";
  }

  private static String withoutSlash(String name) {
    return name.replaceFirst("^/", "");
  }

  private JsonNode inspect(String container) {
    return engine.show("/containers/" + encoded(container) + "/json").orElseGet(MissingNode::getInstance);
  }

  private void prepareConnect(String network, ObjectNode request) {
    JsonNode container = inspect(request.path("Container").asText());
    String name = withoutSlash(container.path("Name").asText());
    JsonNode existing = container.path("NetworkSettings").path("Networks").path(network);
    if (EndpointFields.isActive(existing) && container.path("State").path("Running").asBoolean()) {
      throw new Failure(409, name + " is already attached to network " + network);
    }
    translate(request.withObject("/EndpointConfig"), name, network);
    if (existing.isObject()) {
      // For a local network, the Engine would silently keep the old settings.
      post(network, "disconnect", requestFor(container));
    }
  }

  private void translate(ObjectNode endpoint, String containerName, String network) {
    boolean hasAddress = !endpoint.path("IPAMConfig").isEmpty();
    EndpointFields.translate(endpoint, containerName, hasAddress ? subnets(network) : List.of());
  }

  private List<Subnet> subnets(String network) {
    return engine.show("/networks/" + encoded(network)).map(CopiedNetworks::network).stream()
        .flatMap(found -> found.getIpam().getConfigsList().stream())
        .flatMap(config -> Subnet.parse(config.getSubnet()).stream()).toList();
  }

  /**
   * Returns the action to run after the Engine has renamed a container. The name is in the driver options of its endpoints, which
   * change only on reconnect.
   *
   * @throws Failure if a running container could not be reconnected because the managers are unreachable
   */
  Runnable prepareRename(String reference, String newName) {
    JsonNode container = inspect(reference);
    Map<String, ObjectNode> endpoints = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> network : container.path("NetworkSettings").path("Networks").properties()) {
      if (network.getValue() instanceof ObjectNode endpoint && needsReconnect(network.getKey(), endpoint)) {
        endpoint.remove("MacAddress");
        EndpointFields.translate(endpoint, newName, List.of());
        endpoints.put(network.getKey(), endpoint);
      }
    }
    return () -> endpoints.forEach((network, endpoint) -> {
      post(network, "disconnect", requestFor(container));
      post(network, "connect", requestFor(container).set("EndpointConfig", endpoint));
    });
  }

  private boolean needsReconnect(String network, JsonNode endpoint) {
    boolean isTask = endpoint.path("DriverOpts").has(EngineCopy.TASK);
    return !isTask && copy(network).isPresent() && (!EndpointFields.isActive(endpoint) || cluster.apply(network).isPresent());
  }

  private static ObjectNode requestFor(JsonNode container) {
    return JSON.createObjectNode().put("Container", container.path("Id").asText());
  }

  private void post(String network, String action, ObjectNode request) {
    Reply reply = engine.askForWork("POST", "/networks/" + encoded(network) + "/" + action, Optional.of(request))
        .orElseThrow(() -> new Failure(502, engine.absence()));
    if (reply instanceof Reply.Json(int status, JsonNode error) && status >= 400) {
      throw new Failure(status, error.path("message").asText());
    }
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8);
  }

  /** Returns whether any of the networks is the cluster's. */
  private boolean create(ObjectNode request, String name) {
    String mode = request.path("HostConfig").path("NetworkMode").asText();
    boolean any = false;
    for (String reference : references(request)) {
      Optional<String> copy = copy(reference, this::refreshIfUnused);
      if (copy.isPresent()) {
        any = true;
        ObjectNode places = request.withObject("/NetworkingConfig/EndpointsConfig");
        ObjectNode place = places.remove(reference) instanceof ObjectNode given ? given : places.objectNode();
        if (reference.equals(mode) && !request.path("MacAddress").asText("").isEmpty()) {
          place.set("MacAddress", request.remove("MacAddress")); // its location before API 1.44
        }
        translate(place, name, copy.get());
        places.set(copy.get(), place);
        if (reference.equals(mode)) {
          request.withObject("/HostConfig").put("NetworkMode", copy.get());
        }
      }
    }
    return any;
  }
}
