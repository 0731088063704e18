package io.swarmd.swarmd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An Engine whose containers only have a state, for {@link StartUpCache}: a build has no real one. It listens on TCP, so that the
 * node takes it for one on another machine and leaves this machine's networks and files alone. One thread serves all requests.
 */
final class SampleEngine implements AutoCloseable {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String IMAGE = "{\"Id\": \"sha256:" + "0".repeat(64) + "\", \"RepoTags\": [\"web:1\"]}";
  private static final String INFO = """
      {"Name": "m1", "OSType": "linux", "Architecture": "x86_64", "NCPU": 2, "MemTotal": 1073741824, "ServerVersion": "28.5.2",
       "Labels": [], "Plugins": {"Network": ["bridge"], "Volume": ["local"]}, "Runtimes": {"runc": {"path": "runc"}},
       "Swarm": {"LocalNodeState": "inactive"}}""";

  private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Map<String, Container> containers = new HashMap<>();
  private final List<OutputStream> watchers = new ArrayList<>();

  private record Container(JsonNode request, String state) {

    String json(String id) {
      return """
          {"Id": "%s", "State": {"Status": "%s", "ExitCode": 0, "StartedAt": "0001-01-01T00:00:00Z"}, "Config": %s, "Mounts": [],
           "HostConfig": %s, "NetworkSettings": {"Ports": {}, "Networks": {"bridge": {"IPAddress": "192.0.2.2"}}}}"""
          .formatted(id, state, request, request.path("HostConfig"));
    }
  }

  SampleEngine() throws IOException {
    server.createContext("/", this::serve);
    server.start();
  }

  String address() {
    return "tcp://127.0.0.1:" + server.getAddress().getPort();
  }

  private void serve(HttpExchange call) throws IOException {
    call.getResponseHeaders().add("Api-Version", "1.51");
    String path = call.getRequestURI().getPath().replaceFirst("^/v[0-9.]+", "");
    switch (path) {
      case "/_ping", "/images/create" -> respond(call, 200, "{\"status\": \"Status: Image is up to date\"}");
      case "/version" -> respond(call, 200, "{\"ApiVersion\": \"1.51\", \"MinAPIVersion\": \"1.24\"}");
      case "/info" -> respond(call, 200, INFO);
      case "/plugins", "/networks", "/containers/json", "/images/json" -> respond(call, 200, "[]");
      case "/images/web:1/json" -> respond(call, 200, IMAGE);
      case "/events" -> {
        call.sendResponseHeaders(200, 0);
        call.getResponseBody().flush();
        watchers.add(call.getResponseBody());
      }
      case "/containers/create" -> {
        containers.put(call.getRequestURI().getQuery().substring("name=".length()),
            new Container(JSON.readTree(call.getRequestBody()), "created"));
        respond(call, 201, "{\"Warnings\": []}");
      }
      default -> serveContainer(call, path.replaceFirst("^/containers/", "").split("/", 2));
    }
  }

  private void serveContainer(HttpExchange call, String[] path) throws IOException {
    String name = path[0];
    Container container = containers.get(name);
    switch (container == null ? "missing" : path.length == 1 ? "remove" : path[1]) {
      case "json" -> respond(call, 200, container.json(name));
      case "start" -> change(call, name, "running");
      case "stop" -> change(call, name, "exited");
      case "remove" -> {
        containers.remove(name);
        respond(call, 200, "{}");
      }
      default -> respond(call, 404, "{\"message\": \"not found\"}");
    }
  }

  private void change(HttpExchange call, String name, String state) throws IOException {
    JsonNode request = containers.get(name).request();
    containers.put(name, new Container(request, state));
    respond(call, 200, "{}");
    String event = "{\"Type\": \"container\", \"time\": 1, \"Actor\": {\"Attributes\": " + request.path("Labels") + "}}\n";
    for (OutputStream watcher : watchers) {
      watcher.write(event.getBytes(StandardCharsets.UTF_8));
      watcher.flush();
    }
  }

  /** Closes the connection, as each further response on it would wait 40 ms for a delayed TCP ACK. */
  private static void respond(HttpExchange call, int status, String json) throws IOException {
    try (call) {
      byte[] body = json.getBytes(StandardCharsets.UTF_8);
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
