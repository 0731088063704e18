package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.compat.AcceptedVersions;
import io.swarmd.dockerapi.compat.EngineCall;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.model.network.EngineCopy;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/**
 * The container engine of this node. It may start and stop at any time, so each request checks whether it answers. Its own swarm
 * mode is never used.
 */
public final class LocalEngine {

  private static final int CONNECT_MILLIS = 2000;
  /** Timeout for responses that are read as a whole: a stuck Engine must not block the cluster's commands. */
  private static final int TIMEOUT_SECONDS = 10;
  /** Timeout of requests about volumes: the Engine may delete much data, or wait for plugins, before it answers. */
  private static final int WORK_SECONDS = 3600;
  /** Timeout of requests for which the Engine asks a registry. It gives up by itself before. */
  private static final int REGISTRY_SECONDS = 120;
  /** Timeout of pings. Each docker command begins with one, even if it does not need the Engine. */
  private static final int PING_SECONDS = 1;
  /** How long the Engine's oldest accepted version is cached: another Engine may replace it. */
  private static final long OLDEST_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final String API_VERSION = "Api-Version";
  private static final JsonMapper MAPPER = new JsonMapper();

  private final Supplier<Optional<SocketAddress>> address;
  private final Sight sight;
  private final Optional<Path> swarmSocket;
  /** The headers of its last ping. */
  private volatile Map<String, String> abilities = Map.of();
  private volatile Optional<ApiVersion> version = Optional.empty();
  private volatile OldestVersion oldest = new OldestVersion(Optional.empty(), System.nanoTime() - OLDEST_NANOS);

  /** How much of the Engine the clients get. */
  private enum Sight { WHOLE, VIEWED, HIDDEN }

  private LocalEngine(Supplier<Optional<SocketAddress>> address, Sight sight) {
    this(address, sight, Optional.empty());
  }

  private LocalEngine(Supplier<Optional<SocketAddress>> address, Sight sight, Optional<Path> swarmSocket) {
    this.swarmSocket = swarmSocket;
    this.address = address;
    this.sight = sight;
  }

  /** @param address {@code unix:///PATH} or {@code tcp://HOST:PORT} */
  public static LocalEngine at(String address) {
    return at(() -> address);
  }

  /** @param address the same, asked for each time, as an Engine may be installed later */
  public static LocalEngine at(Supplier<String> address) {
    return new LocalEngine(() -> Optional.of(socket(URI.create(address.get()))), Sight.WHOLE);
  }

  private static SocketAddress socket(URI uri) {
    return uri.getScheme().equals("unix") ? UnixDomainSocketAddress.of(uri.getPath())
        : new InetSocketAddress(uri.getHost(), uri.getPort());
  }

  public static LocalEngine none() {
    return new LocalEngine(Optional::empty, Sight.WHOLE);
  }

  /** The Engine as users see it who are no admins: it has nothing, and refuses to create anything. */
  public static LocalEngine hidden() {
    return new LocalEngine(Optional::empty, Sight.HIDDEN);
  }

  /** This Engine as the socket for viewers shows it: it only reads, and its answers have the {@link ViewerFields} alone. */
  public LocalEngine viewed() {
    return new LocalEngine(address, Sight.VIEWED);
  }

  /** This Engine, where new containers that mount Docker's socket get another. It must outlive restarts of swarmd. */
  public LocalEngine redirectingSocketTo(Optional<Path> socket) {
    return new LocalEngine(address, sight, socket);
  }

  Optional<Path> swarmSocket() {
    return swarmSocket;
  }

  public boolean isHidden() {
    return sight == Sight.HIDDEN;
  }

  /** Explains why containers are unavailable while the Engine does not answer, and what to do. */
  public String absence() {
    return address.get().map(place -> "no Docker Engine answers at " + written(place)
        + ": start it, specify another with swarmd --engine-addr").orElse("this node has no container engine for that");
  }

  private static String written(SocketAddress address) {
    return address instanceof InetSocketAddress tcp ? "tcp://" + tcp.getHostString() + ":" + tcp.getPort() : "unix://" + address;
  }

  /** Returns the error of an Engine that was here or was configured, and does not answer; empty when none is expected. */
  public Optional<String> trouble() {
    boolean isExpected = address.get().filter(place -> version.isPresent() || place instanceof InetSocketAddress
        || place instanceof UnixDomainSocketAddress socket && Files.exists(socket.getPath())).isPresent();
    return isExpected && connect().map(exchange -> {
      exchange.close();
      return false;
    }).orElse(true) ? address.get().map(place -> "no Docker Engine answers at " + written(place)
        + ": containers, images and volumes are not shown") : Optional.empty();
  }

  /** Empty when nothing answers at the address. */
  Optional<EngineExchange> connect() {
    return address.get().flatMap(LocalEngine::connect);
  }

  private static Optional<EngineExchange> connect(SocketAddress address) {
    try {
      if (address instanceof UnixDomainSocketAddress) {
        return Optional.of(new EngineExchange(SocketChannel.open(address)));
      }
      SocketChannel channel = SocketChannel.open();
      try {
        channel.socket().connect(address, CONNECT_MILLIS);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        return Optional.of(new EngineExchange(channel));
      } catch (IOException unreachable) {
        channel.close();
        throw unreachable;
      }
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  /** Returns the headers that announce the Engine's features to clients; none while there is no Engine. */
  public Map<String, String> abilities() {
    return connect().map(exchange -> {
      ping(exchange, PING_SECONDS);
      return abilities;
    }).orElse(Map.of());
  }

  /** Whether this is Podman, which has no networks of other drivers than its own. */
  boolean isPodman() {
    return connect().flatMap(exchange -> whole(exchange, "GET", "/_ping", MissingNode.getInstance(), TIMEOUT_SECONDS))
        .filter(answer -> answer.headers().contains("Libpod-Api-Version")).isPresent();
  }

  private void ping(EngineExchange exchange, int seconds) {
    whole(exchange, "GET", "/_ping", MissingNode.getInstance(), seconds)
        .ifPresent(answer -> abilities = abilities(answer.headers()));
  }

  private static Map<String, String> abilities(HttpFields headers) {
    Map<String, String> abilities = new LinkedHashMap<>();
    for (String name : new String[] {"Builder-Version", "Docker-Experimental"}) {
      Optional.ofNullable(headers.get(name)).ifPresent(value -> abilities.put(name, value));
    }
    return abilities;
  }

  /** Remembers the API version in a response, as another Engine may have replaced the last one. */
  void remember(HttpFields headers) {
    Optional.ofNullable(headers.get(API_VERSION)).map(ApiVersion::parse).ifPresent(reported -> version = Optional.of(reported));
  }

  /** Announces the newest supported version to clients, whatever the Engine's is. */
  static void announceVersion(HttpFields.Mutable headers) {
    headers.computeField(API_VERSION, (name, old) -> old == null ? null
        : new HttpField(API_VERSION, ApiVersion.NEWEST.toString()));
  }

  /**
   * Translates a call to a version that the Engine accepts. If the Engine's version is unknown, the call stays as it is, and the
   * Engine may refuse it.
   *
   * @throws Failure when the Engine would do something else than the client means
   */
  EngineCall translate(EngineCall call) {
    if (version.isEmpty()) {
      connect().ifPresent(exchange -> ping(exchange, TIMEOUT_SECONDS));
    }
    return version.map(newest -> AcceptedVersions.of(call.version().compareTo(newest) < 0 ? oldest() : Optional.empty(), newest)
        .translate(call)).orElse(call);
  }

  /** @param version empty when the Engine did not report one */
  private record OldestVersion(Optional<ApiVersion> version, long readNanos) {}

  /** Returns the oldest version that the Engine accepts. */
  private Optional<ApiVersion> oldest() {
    if (System.nanoTime() - oldest.readNanos >= OLDEST_NANOS) {
      Optional<ApiVersion> reported = connect()
          .flatMap(exchange -> whole(exchange, "GET", "/version", MissingNode.getInstance(), PING_SECONDS))
          .map(answer -> answer.body().path("MinAPIVersion").asText("")).filter(text -> !text.isEmpty()).map(ApiVersion::parse);
      oldest = new OldestVersion(reported, System.nanoTime());
    }
    return oldest.version;
  }

  /** Returns the Engine's response to the same request; empty when it is missing or refuses. */
  public Optional<JsonNode> show(String target) {
    return ask("GET", target, Optional.empty())
        .flatMap(reply -> reply instanceof Reply.Json(int status, JsonNode body) && status == 200 ? Optional.of(body)
            : Optional.empty());
  }

  /**
   * Returns the Engine's response, including errors; empty when it does not answer.
   *
   * @throws Failure when it is older than the version in the target and would do something else than the client means
   */
  public Optional<Reply> ask(String method, String target, Optional<JsonNode> body) {
    return ask(method, target, body, TIMEOUT_SECONDS);
  }

  /** Like {@link #ask}, for requests that may take the Engine long. */
  public Optional<Reply> askForWork(String method, String target, Optional<JsonNode> body) {
    return ask(method, target, body, WORK_SECONDS);
  }

  /**
   * Has the Engine ask a registry.
   *
   * @param login of the client, as the Engine expects it
   */
  public Optional<Reply> askRegistry(String target, Optional<String> login) {
    HttpFields headers = login.<HttpFields>map(text -> HttpFields.build().put("X-Registry-Auth", text)).orElse(HttpFields.EMPTY);
    return ask("GET", target, Optional.empty(), headers, REGISTRY_SECONDS);
  }

  /** Has the Engine try a login at its registry. */
  public Optional<Reply> logIn(JsonNode login) {
    return ask("POST", "/auth", Optional.of(login), REGISTRY_SECONDS);
  }

  private Optional<Reply> ask(String method, String target, Optional<JsonNode> body, int seconds) {
    return ask(method, target, body, HttpFields.EMPTY, seconds);
  }

  private Optional<Reply> ask(String method, String target, Optional<JsonNode> body, HttpFields headers, int seconds) {
    if (isHidden() ? method.equals("POST") : sight == Sight.VIEWED && !method.equals("GET")) {
      throw new Failure(403, "networks and volumes of a single node are for admins: teams create networks with --driver overlay, "
          + "and volumes with --type or by a service's mount");
    }
    EngineCall call = translate(EngineCall.of(method, target, body.orElse(MissingNode.getInstance())));
    // An Engine that did not answer the ping would only time out again.
    return version.flatMap(answering -> connect())
        .flatMap(exchange -> whole(exchange, method, call.address(), call.body(), headers, seconds))
        .map(answer -> answer.body().isMissingNode() ? new Reply.Empty(answer.status())
            : new Reply.Json(answer.status(), sight == Sight.VIEWED && answer.status() < 400
                ? ViewerFields.of(call.path(), answer.body()) : answer.body()));
  }

  private record FullResponse(int status, HttpFields headers, JsonNode body) {}

  private Optional<FullResponse> whole(EngineExchange connected, String method, String target, JsonNode body, int seconds) {
    return whole(connected, method, target, body, HttpFields.EMPTY, seconds);
  }

  /** @param body missing for none */
  private Optional<FullResponse> whole(EngineExchange connected, String method, String target, JsonNode body, HttpFields more,
      int seconds) {
    CompletableFuture<Void> limit =
        CompletableFuture.runAsync(connected::close, CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS));
    try (EngineExchange exchange = connected) {
      byte[] bytes = body.isMissingNode() ? new byte[0] : MAPPER.writeValueAsBytes(body);
      exchange.ask(method, target, HttpFields.build(headers(bytes.length)).add(more));
      exchange.send(new ByteArrayInputStream(bytes), false);
      int status = exchange.status();
      remember(exchange.headers());
      return Optional.of(new FullResponse(status, exchange.headers(), json(exchange)));
    } catch (IOException gone) {
      return Optional.empty();
    } finally {
      limit.cancel(false);
    }
  }

  static HttpFields headers(int length) {
    HttpFields.Mutable headers = HttpFields.build().put(HttpHeader.HOST, "engine").put(HttpHeader.CONNECTION, "close");
    return length == 0 ? headers
        : headers.put(HttpHeader.CONTENT_TYPE, "application/json")
            .put(new HttpField(HttpHeader.CONTENT_LENGTH, "" + length));
  }

  private static JsonNode json(EngineExchange exchange) throws IOException {
    boolean isJson = exchange.headers().contains(HttpHeader.CONTENT_TYPE)
        && exchange.headers().get(HttpHeader.CONTENT_TYPE).startsWith("application/json");
    return isJson ? MAPPER.readTree(exchange.body()) : MAPPER.missingNode();
  }

  /** Passes a stream of the Engine to the listener, line by line; nothing when the Engine is missing or refuses. */
  public Following follow(String target, Following.Listener listener) {
    EngineCall call = translate(EngineCall.of("GET", target));
    ShownEvents events = new ShownEvents(new CopiedNetworks(this));
    return connect().map(exchange -> Following.start(exchange, call.address(), line -> {
      Optional<String> seen = sight == Sight.VIEWED ? ViewerFields.line(line) : Optional.of(line);
      if (seen.isPresent()) {
        listener.hear(events.shown(seen.get()));
      }
    })).orElseGet(Following::nothing);
  }

  /** Translates the Engine's events for one client: events of a copied network show the cluster's network. */
  static final class ShownEvents {

    private static final String OF_COPY = "\"" + EngineCopy.DRIVER + "\"";

    private final CopiedNetworks copies;
    /** Includes deleted networks, as some of their events come after the deletion. */
    private final Map<String, String> clusterIds = new HashMap<>();

    ShownEvents(CopiedNetworks copies) {
      this.copies = copies;
    }

    String shown(String line) {
      if (!line.contains(OF_COPY)) {
        return line;
      }
      try {
        JsonNode event = MAPPER.readTree(line);
        if (event.path("Type").asText().equals("network") && event.path("Actor") instanceof ObjectNode actor
            && actor.path("Attributes") instanceof ObjectNode attributes
            && attributes.path("type").asText().equals(EngineCopy.DRIVER)) {
          String id = actor.path("ID").asText();
          if (!clusterIds.containsKey(id)) {
            copies.clusterIds().ifPresent(clusterIds::putAll);
          }
          actor.put("ID", clusterIds.getOrDefault(id, id));
          attributes.put("type", "overlay");
          return MAPPER.writeValueAsString(event);
        }
      } catch (JsonProcessingException notAnEvent) {
        // Not JSON from the Engine: pass it on unchanged.
      }
      return line;
    }
  }
}
