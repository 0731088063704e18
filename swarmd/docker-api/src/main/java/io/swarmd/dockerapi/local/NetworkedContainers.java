package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.model.network.EngineCopy;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
  private static final String OF_OTHER = "container:";

  private static final Pattern CONNECT = Pattern.compile("(.*/networks/)([^/?]+)(/(dis)?connect.*)");
  private static final Pattern NAME = Pattern.compile("[?&]name=([^&]+)");
  private static final JsonMapper JSON = new JsonMapper();

  private final LocalEngine engine;
  private final Function<String, Optional<String>> cluster;
  private final PodmanNetworks entered;

  /**
   * @param cluster copies a network to the Engine, by id or name, and returns its name; empty when the cluster does not have it
   */
  NetworkedContainers(LocalEngine engine, Function<String, Optional<String>> cluster) {
    this(engine, cluster, new PodmanNetworks(engine, (network, names, addresses, request) -> false));
  }

  /** @param entered takes the place of copies beside Podman */
  NetworkedContainers(LocalEngine engine, Function<String, Optional<String>> cluster, PodmanNetworks entered) {
    this.engine = engine;
    this.cluster = cluster;
    this.entered = entered;
  }

  private static boolean isNetwork(String reference) {
    return !MODES.contains(reference) && !reference.startsWith(OF_OTHER);
  }

  /** Returns the network modes and networks that a request for a new container names. */
  private static Set<String> references(ObjectNode request) {
    Set<String> references = new LinkedHashSet<>(List.of(request.path("HostConfig").path("NetworkMode").asText()));
    request.path("NetworkingConfig").path("EndpointsConfig").fieldNames().forEachRemaining(references::add);
    return references;
  }

  /** Returns the Engine's name for a network of the cluster; empty for the Engine's own networks and unknown ones. */
  private Optional<String> copy(String reference) {
    if (!isNetwork(reference)) {
      return Optional.empty();
    }
    Optional<JsonNode> known = engine.show("/networks/" + encoded(reference));
    return known.isEmpty() ? cluster.apply(reference)
        : known.filter(network -> network.path("Driver").asText().equals(EngineCopy.DRIVER))
            .map(network -> network.path("Name").asText());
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
      if (references.stream().anyMatch(NetworkedContainers::isNetwork) && entered.isPodman()) {
        return connect.matches() ? entered.connect(target, body, references.iterator().next())
            : entered.create(target, body, request, references.stream().filter(NetworkedContainers::isNetwork).toList());
      }
      if (!connect.matches()) {
        Matcher named = NAME.matcher(target);
        return create(request, named.find() ? named.group(1) : "")
            ? new Prepared(target, JSON.writeValueAsBytes(request)) : new Prepared(target, body);
      }
      Optional<String> copy = copy(URLDecoder.decode(connect.group(2), StandardCharsets.UTF_8));
      if (copy.isEmpty()) {
        return new Prepared(target, body);
      }
      if (connect.group(4) == null) {
        addDriverOptions(request.withObject("/EndpointConfig"), nameOf(request.path("Container").asText()));
      }
      return new Prepared(connect.group(1) + encoded(copy.get()) + connect.group(3), JSON.writeValueAsBytes(request));
    } catch (IOException malformed) {
      return new Prepared(target, body); // the Engine reports the error
    }
  }

  private String nameOf(String container) {
    return engine.show("/containers/" + encoded(container) + "/json")
        .map(shown -> shown.path("Name").asText().replaceFirst("^/", "")).orElse("");
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8);
  }

  /** Returns whether any of the networks is the cluster's. */
  private boolean create(ObjectNode request, String name) {
    String mode = request.path("HostConfig").path("NetworkMode").asText();
    boolean any = false;
    for (String reference : references(request)) {
      Optional<String> copy = copy(reference);
      if (copy.isPresent()) {
        any = true;
        ObjectNode places = request.withObject("/NetworkingConfig/EndpointsConfig");
        ObjectNode place = places.remove(reference) instanceof ObjectNode given ? given : places.objectNode();
        addDriverOptions(place, name);
        places.set(copy.get(), place);
        if (reference.equals(mode)) {
          request.withObject("/HostConfig").put("NetworkMode", copy.get());
        }
      }
    }
    return any;
  }

  /**
   * Passes aliases and a fixed address as driver options: the Engine keeps them to itself, or refuses them for networks whose
   * addresses it does not assign.
   */
  private static void addDriverOptions(ObjectNode place, String name) {
    List<String> names = new ArrayList<>();
    if (!name.isEmpty()) {
      names.add(name);
    }
    place.path("Aliases").forEach(alias -> names.add(alias.asText()));
    String address = place.path("IPAMConfig").path("IPv4Address").asText();
    place.remove("IPAMConfig");
    ObjectNode options = place.path("DriverOpts") instanceof ObjectNode given ? given : place.putObject("DriverOpts");
    if (!names.isEmpty()) {
      options.put(EngineCopy.NAMES, String.join(",", names));
    }
    if (!address.isEmpty()) {
      options.put(EngineCopy.ADDRESS, address);
    }
  }
}
