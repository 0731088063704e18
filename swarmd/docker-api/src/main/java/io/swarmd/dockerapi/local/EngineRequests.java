package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.compat.DiskUsage;
import io.swarmd.dockerapi.compat.EngineCall;
import io.swarmd.dockerapi.compat.MultiNetworkCreate;
import io.swarmd.dockerapi.compat.OlderClient;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/** Translates clients' requests for this node's Engine. Bodies that never need a change are streamed, not held in memory. */
final class EngineRequests {

  private static final String CREATE = "/containers/create";
  /** Requests that contain references to networks. */
  private static final Pattern NETWORKED = Pattern.compile(CREATE + "|/networks/[^/]+/(dis)?connect");
  /** Other requests whose body may contain options that an older Engine does not know. */
  private static final Pattern BUFFERED = Pattern.compile("/containers/[^/]+/update");
  /** Requests whose response lists the networks of containers. */
  private static final Pattern CONTAINERS = Pattern.compile("/containers/([^/]+/)?json");
  private static final Pattern RENAME = Pattern.compile("/containers/([^/]+)/rename");
  private static final int MAX_BODY_BYTES = 4 << 20;
  private static final JsonMapper JSON = new JsonMapper();

  private final LocalEngine engine;
  private final NetworkedContainers containers;
  private final CopiedNetworks copies;
  private final NetworkIds networks;

  EngineRequests(LocalEngine engine, NetworkedContainers containers) {
    this.engine = engine;
    this.containers = containers;
    this.copies = new CopiedNetworks(engine);
    this.networks = new NetworkIds(copies);
  }

  /** @throws Failure when the Engine is too old for the request */
  EngineRequest prepare(Request request) throws IOException {
    InputStream body = Content.Source.asInputStream(request);
    EngineCall call = EngineCall.of(request.getMethod(), ContainerNames.address(request));
    boolean isNetworked = NETWORKED.matcher(call.path()).matches();
    if (call.method().equals("POST") && (isNetworked || BUFFERED.matcher(call.path()).matches())) {
      return prepare(call, isNetworked, body.readNBytes(MAX_BODY_BYTES + 1));
    }
    EngineCall translated = engine.translate(call);
    long length = request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING) ? -1 : Math.max(0, request.getLength());
    if (call.method().equals("GET") && CONTAINERS.matcher(call.path()).matches()) {
      return containers(translated, body, length);
    }
    Matcher rename = RENAME.matcher(call.path());
    if (call.method().equals("POST") && rename.matches()) {
      Runnable reconnect = containers.prepareRename(rename.group(1), NetworkedContainers.nameIn(translated.address()));
      return new EngineRequest(translated.address(), body, length, Optional.of(noContent -> {
        reconnect.run();
        return noContent;
      }));
    }
    Optional<UnaryOperator<JsonNode>> older = OlderClient.responseTranslator(call, translated);
    return new EngineRequest(translated.address(), body, length, diskUsage(call, translated)
        .map(usage -> (UnaryOperator<JsonNode>) responseMapper -> older.orElse(UnaryOperator.identity())
            .apply(usage.apply(responseMapper)))
        .or(() -> older));
  }

  private Optional<UnaryOperator<JsonNode>> diskUsage(EngineCall call, EngineCall translated) {
    if (!call.path().equals("/system/df")) {
      return Optional.empty();
    }
    return Optional.of(usage -> {
      ShownContainers.forClient(usage.path("Containers"), networks::of);
      return DiskUsage.lacksSums(call, translated) ? DiskUsage.withSums(usage, call) : usage;
    });
  }

  private EngineRequest containers(EngineCall call, InputStream body, long length) {
    if (!call.path().equals("/containers/json")) {
      return new EngineRequest(call.address(), body, length,
          Optional.of(found -> ShownContainers.forClient(found, networks::of)));
    }
    ContainerFilters filters = ContainerFilters.of(call, () -> copies.clusterIds().orElse(Map.of()));
    return new EngineRequest(filters.call().address(), body, length,
        Optional.of(found -> ShownContainers.forClient(filters.select(found), networks::of)));
  }

  private EngineRequest prepare(EngineCall bare, boolean isNetworked, byte[] body) throws IOException {
    if (body.length > MAX_BODY_BYTES) {
      throw new Failure(413, "the body of the request is larger than " + MAX_BODY_BYTES + " bytes");
    }
    JsonNode sent = json(body);
    EngineCall call = bare.with(engine.swarmSocket().filter(_ -> bare.path().equals(CREATE))
        .map(socket -> SocketMounts.redirect(sent, socket)).orElse(sent));
    EngineCall translated = engine.translate(call);
    byte[] changed = translated.body() == sent ? body : JSON.writeValueAsBytes(translated.body());
    NetworkedContainers.Prepared prepared = isNetworked ? containers.prepare(translated.address(), changed)
        : new NetworkedContainers.Prepared(translated.address(), changed);
    if (call.path().equals(CREATE)) {
      MultiNetworkCreate networks = MultiNetworkCreate.split(call, translated, json(prepared.body()));
      if (!networks.others().isEmpty()) {
        return request(prepared.target(), JSON.writeValueAsBytes(networks.container()),
            Optional.of(created -> connect(created, networks.others())));
      }
    }
    return request(prepared.target(), prepared.body(), Optional.empty());
  }

  private static EngineRequest request(String target, byte[] body, Optional<UnaryOperator<JsonNode>> responseMapper) {
    return new EngineRequest(target, new ByteArrayInputStream(body), body.length, responseMapper);
  }

  /** Returns a missing node for malformed JSON: the Engine reports the error. */
  private static JsonNode json(byte[] body) throws IOException {
    try {
      return JSON.readTree(body);
    } catch (JsonProcessingException malformed) {
      return MissingNode.getInstance();
    }
  }

  /** Connects a new container to its other networks. If one fails, the container is removed. */
  private JsonNode connect(JsonNode created, Map<String, JsonNode> networks) {
    String id = created.path("Id").asText();
    networks.forEach((network, place) -> {
      ObjectNode request = JSON.createObjectNode().put("Container", id);
      request.set("EndpointConfig", place);
      Optional<Reply> reply = engine.ask("POST",
          "/networks/" + URLEncoder.encode(network, StandardCharsets.UTF_8) + "/connect", Optional.of(request));
      if (!reply.equals(Optional.of(new Reply.Empty(200)))) {
        engine.ask("DELETE", "/containers/" + id, Optional.empty());
        throw reply.isPresent() && reply.get() instanceof Reply.Json(int status, JsonNode error)
            ? new Failure(status, error.path("message").asText())
            : new Failure(502, "the Engine of this node did not connect the container to network " + network);
      }
    });
    return created;
  }

  /**
   * The cluster's ids of the networks that containers of this node's Engine are in. A copy always belongs to the same network, so
   * the Engine is asked only about networks that are not known yet.
   */
  static final class NetworkIds {

    private static final String NO_COPY = "";

    private final CopiedNetworks copies;
    private volatile Map<String, String> known = Map.of();

    NetworkIds(CopiedNetworks copies) {
      this.copies = copies;
    }

    /**
     * Returns the cluster's ids by the Engine's ids, without the Engine's own networks. May contain more than requested.
     *
     * @param networks the Engine's ids, including those of deleted networks
     */
    Map<String, String> of(Set<String> networks) {
      if (!known.keySet().containsAll(networks)) {
        copies.clusterIds().ifPresent(found -> {
          Map<String, String> all = new HashMap<>(found);
          networks.forEach(network -> all.putIfAbsent(network, NO_COPY));
          known = Map.copyOf(all);
        });
      }
      return known;
    }
  }
}
