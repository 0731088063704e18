package io.swarmd.swarmd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A stand-in for an Engine: a real one needs root, which a build may lack. Without networks it listens on TCP, so that the node
 * takes it for one on another machine, and leaves this machine's networks and files alone. Thread-safe.
 */
final class SampleEngine implements AutoCloseable {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String NOT_FOUND = "{\"message\": \"not found\"}";

  private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Path directory;
  private final boolean hasNetworks;
  private final AtomicInteger created = new AtomicInteger();
  private final Map<String, SampleContainer> containers = new ConcurrentHashMap<>();
  private final Map<String, JsonNode> networks = new ConcurrentHashMap<>();
  private final Map<String, JsonNode> volumes = new ConcurrentHashMap<>();
  private final List<OutputStream> watchers = new CopyOnWriteArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  /** @param hasNetworks true only in network and mount namespaces of its own */
  SampleEngine(Path directory, boolean hasNetworks) throws IOException, InterruptedException {
    this.directory = Files.createDirectories(directory);
    this.hasNetworks = hasNetworks;
    server.createContext("/", this::serve);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
    if (hasNetworks) {
      SampleContainer.ip("", "link add " + SampleContainer.GATEWAY_BRIDGE + " up type bridge",
          "address add 172.18.0.1/24 dev " + SampleContainer.GATEWAY_BRIDGE);
      ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      socket.bind(UnixDomainSocketAddress.of(socket(directory)));
      Thread.startVirtualThread(() -> relayAll(socket));
    }
  }

  /** Serves with networks, until its standard input is closed. */
  public static void main(String... arguments) throws Exception {
    try (SampleEngine _ = new SampleEngine(Path.of(arguments[0]), true)) {
      System.in.transferTo(OutputStream.nullOutputStream());
    }
    System.exit(0);
  }

  static Path socket(Path directory) {
    return directory.resolve("engine.sock");
  }

  String address() {
    return hasNetworks ? "unix://" + socket(directory) : "tcp://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns the method and path of each request since the last call. */
  List<String> takeRequests() {
    List<String> taken = new ArrayList<>(requests);
    requests.subList(0, taken.size()).clear();
    return taken;
  }

  /** The JDK's server has no unix sockets. */
  private void relayAll(ServerSocketChannel socket) {
    try (socket) {
      while (true) {
        SocketChannel client = socket.accept();
        SocketChannel own = SocketChannel.open(server.getAddress());
        Thread.startVirtualThread(() -> relay(client, own));
        Thread.startVirtualThread(() -> relay(own, client));
      }
    } catch (IOException closed) {
      // The server has stopped.
    }
  }

  private static void relay(SocketChannel from, SocketChannel to) {
    try (from; to) {
      for (ByteBuffer bytes = ByteBuffer.allocate(1 << 16); from.read(bytes.clear()) >= 0; ) {
        to.write(bytes.flip());
      }
    } catch (IOException closed) {
      // The other direction has ended first.
    }
  }

  private void serve(HttpExchange call) throws IOException {
    call.getResponseHeaders().add("Api-Version", "1.51");
    String path = call.getRequestURI().getPath().replaceFirst("^/v[0-9.]+", "");
    boolean listsRunning = "filters={\"status\":[\"running\"]}".equals(call.getRequestURI().getQuery());
    requests.add(call.getRequestMethod() + " " + path + (listsRunning ? " (running)" : ""));
    String[] parts = path.split("/", 4);
    try {
      switch (path) {
        case "/_ping", "/images/create" -> respond(call, 200, "{\"status\": \"Status: Image is up to date\"}");
        case "/version" -> respond(call, 200, "{\"ApiVersion\": \"1.51\", \"MinAPIVersion\": \"1.24\"}");
        case "/info" -> respond(call, 200, info());
        case "/plugins", "/containers/json", "/images/json" -> respond(call, 200, "[]");
        case "/networks" -> respond(call, 200, networks.values().toString());
        case "/volumes" -> respond(call, 200, "{\"Volumes\": " + volumes.values() + "}");
        case "/events" -> watch(call);
        case "/containers/create" -> createContainer(call);
        case "/networks/create" -> createNetwork(call);
        default -> serveObject(call, parts[1], parts.length > 2 ? parts[2] : "", parts.length > 3 ? parts[3] : "");
      }
    } catch (Exception failure) {
      respond(call, 500, JSON.createObjectNode().put("message", failure.toString()).toString());
    }
  }

  private String info() {
    return """
        {"Name": "%s", "OSType": "linux", "Architecture": "x86_64", "NCPU": 2, "MemTotal": 1073741824,
         "ServerVersion": "28.5.2", "Labels": [],
         "Plugins": {"Network": ["bridge", "host"], "Volume": ["local"]}, "Runtimes": {"runc": {"path": "runc"}},
         "DockerRootDir": "%s", "Swarm": {"LocalNodeState": "inactive"}}""".formatted(directory.getFileName(), directory);
  }

  private void watch(HttpExchange call) throws IOException {
    call.sendResponseHeaders(200, 0);
    call.getResponseBody().flush();
    if (call.getRequestURI().getQuery().contains("health_status")) {
      watchers.add(call.getResponseBody());
    }
  }

  private void createContainer(HttpExchange call) throws IOException {
    String name = call.getRequestURI().getQuery().substring("name=".length());
    JsonNode request = JSON.readTree(call.getRequestBody());
    for (JsonNode mount : request.at("/HostConfig/Mounts")) {
      if (mount.path("Type").asText().equals("volume")) {
        createVolume(mount.path("Source").asText());
      }
    }
    containers.put(name, new SampleContainer(name, created.getAndIncrement(), request));
    respond(call, 201, "{\"Warnings\": []}");
  }

  private void createNetwork(HttpExchange call) throws IOException {
    ObjectNode network = (ObjectNode) JSON.readTree(call.getRequestBody());
    String name = network.path("Name").asText();
    ObjectNode creation = JSON.createObjectNode().put("NetworkID", name);
    creation.putObject("Options").set("com.docker.network.generic", network.path("Options"));
    SampleContainer.callPlugin("CreateNetwork", creation);
    network.put("Id", name).putObject("Containers");
    networks.put(name, network);
    respond(call, 201, "{\"Id\": \"" + name + "\"}");
  }

  private void createVolume(String name) throws IOException {
    Path data = Files.createDirectories(directory.resolve("volumes/" + name + "/_data"));
    volumes.put(name, JSON.createObjectNode().put("Name", name).put("Driver", "local").put("Mountpoint", data.toString()));
  }

  private void serveObject(HttpExchange call, String kind, String name, String action) throws Exception {
    if (kind.equals("containers") && containers.containsKey(name)) {
      serveContainer(call, containers.get(name), action);
    } else if (kind.equals("images") && List.of(SampleImage.NAME, SampleImage.ID).contains(name)) {
      respond(call, 200, action.equals("get") ? SampleImage.archive() : SampleImage.JSON.getBytes(StandardCharsets.UTF_8));
    } else if (kind.equals("networks") && name.equals(SampleContainer.GATEWAY_BRIDGE)) {
      respond(call, 200, gatewayBridge().toString());
    } else if (kind.equals("networks") && networks.containsKey(name)) {
      respond(call, 200, (call.getRequestMethod().equals("DELETE") ? networks.remove(name) : networks.get(name)).toString());
    } else if (kind.equals("volumes") && volumes.containsKey(name)) {
      respond(call, 200, volumes.get(name).toString());
    } else {
      respond(call, 404, NOT_FOUND);
    }
  }

  private JsonNode gatewayBridge() {
    ObjectNode bridge = JSON.createObjectNode().put("Name", SampleContainer.GATEWAY_BRIDGE).put("Driver", "bridge");
    bridge.putObject("Options").put("com.docker.network.bridge.name", SampleContainer.GATEWAY_BRIDGE);
    ObjectNode members = bridge.putObject("Containers");
    containers.values().forEach(container -> members.putObject(container.id()).put("IPv4Address", container.gatewayAddress()));
    return bridge;
  }

  private void serveContainer(HttpExchange call, SampleContainer container, String action) throws Exception {
    switch (action) {
      case "json" -> respond(call, 200, container.json(SampleImage.ID));
      case "start" -> {
        container.start(hasNetworks);
        changed(call, container);
      }
      case "stop" -> {
        container.stop();
        changed(call, container);
      }
      case "" -> {
        containers.remove(container.id());
        respond(call, 200, "{}");
      }
      default -> respond(call, 404, NOT_FOUND);
    }
  }

  private synchronized void changed(HttpExchange call, SampleContainer container) throws IOException {
    String event = "{\"Type\": \"container\", \"time\": 1, \"Actor\": {\"Attributes\": " + container.labels() + "}}\n";
    for (OutputStream watcher : List.copyOf(watchers)) {
      try {
        watcher.write(event.getBytes(StandardCharsets.UTF_8));
        watcher.flush();
      } catch (IOException left) {
        watchers.remove(watcher);
      }
    }
    respond(call, 200, "{}");
  }

  private static void respond(HttpExchange call, int status, String json) throws IOException {
    respond(call, status, json.getBytes(StandardCharsets.UTF_8));
  }

  /** Closes the connection, as each further response on it would wait 40 ms for a delayed TCP ACK. */
  private static void respond(HttpExchange call, int status, byte[] body) throws IOException {
    try (call) {
      call.getResponseHeaders().add("Content-Type", "application/json");
      call.getResponseHeaders().add("Connection", "close");
      call.sendResponseHeaders(status, body.length);
      call.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
