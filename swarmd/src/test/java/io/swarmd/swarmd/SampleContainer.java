package io.swarmd.swarmd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.agent.system.SystemCalls;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;

/**
 * A container of a {@link SampleEngine}. With networks, it is a network namespace with a web server, which it connects through
 * the node's plugin as an Engine would. Thread-safe.
 */
final class SampleContainer {

  static final String GATEWAY_BRIDGE = "docker_gwbridge";

  private static final JsonMapper JSON = new JsonMapper();
  private static final UnixDomainSocketAddress PLUGIN = UnixDomainSocketAddress.of("/run/docker/plugins/swarmd.sock");

  private final String name;
  private final int number;
  private final JsonNode request;
  private final List<String> endpointIds = new ArrayList<>();
  private volatile String state = "created";
  private volatile Optional<Process> process = Optional.empty();
  private Optional<HttpServer> server = Optional.empty();

  SampleContainer(String name, int number, JsonNode request) {
    this.name = name;
    this.number = number;
    this.request = request;
  }

  String id() {
    return name;
  }

  String gatewayAddress() {
    return "172.18.0." + (2 + number) + "/24";
  }

  JsonNode labels() {
    return request.path("Labels");
  }

  String json(String imageId) {
    ObjectNode networks = JSON.createObjectNode();
    networks.putObject(request.at("/HostConfig/NetworkMode").asText());
    endpoints().forEach(endpoint -> networks.putObject(endpoint.getKey()));
    return """
        {"Id": "%s", "Image": "%s", "Config": %s, "Mounts": [], "HostConfig": %s,
         "State": {"Status": "%s", "Running": %s, "ExitCode": 0, "Pid": %d, "StartedAt": "0001-01-01T00:00:00Z"},
         "NetworkSettings": {"Ports": {}, "SandboxKey": "%s", "Networks": %s}}"""
        .formatted(name, imageId, request, request.path("HostConfig"), state, state.equals("running"), pid(), namespace(),
            networks);
  }

  private long pid() {
    return process.map(Process::pid).orElse(0L);
  }

  private String namespace() {
    return process.isEmpty() ? "" : "/proc/" + pid() + "/ns/net";
  }

  private List<Map.Entry<String, JsonNode>> endpoints() {
    return List.copyOf(request.at("/NetworkingConfig/EndpointsConfig").properties());
  }

  synchronized void start(boolean hasNetworks) throws Exception {
    if (hasNetworks) {
      process = Optional.of(new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start());
      process.get().inputReader().readLine();
      for (Map.Entry<String, JsonNode> endpoint : endpoints()) {
        join(endpoint.getKey(), endpoint.getValue().path("DriverOpts"));
      }
      ip("", "link add gw%d up master %s type veth peer name out netns %d".formatted(number, GATEWAY_BRIDGE, pid()));
      ip(namespace(), "link set lo up", "link set out up", "address add " + gatewayAddress() + " dev out",
          "route add default via 172.18.0.1");
      FutureTask<HttpServer> listening = new FutureTask<>(this::listenInNamespace);
      Thread.ofPlatform().start(listening);
      server = Optional.of(listening.get());
    }
    state = "running";
  }

  private void join(String network, JsonNode options) throws IOException, InterruptedException {
    String link = "eth" + endpointIds.size();
    String id = name + "-" + link;
    endpointIds.add(id);
    ObjectNode call = JSON.createObjectNode().put("NetworkID", network).put("EndpointID", id).put("SandboxKey", namespace());
    call.set("Options", options);
    String address = callPlugin("CreateEndpoint", call).at("/Interface/Address").asText();
    String source = callPlugin("Join", call).at("/InterfaceName/SrcName").asText();
    ip("", "link set " + source + " netns " + pid() + " name " + link);
    ip(namespace(), "link set " + link + " up", "address add " + address + " dev " + link);
    callPlugin("EndpointOperInfo", call);
  }

  static JsonNode callPlugin(String method, JsonNode call) throws IOException {
    try (SocketChannel plugin = SocketChannel.open(PLUGIN)) {
      String request = "POST /NetworkDriver.%s HTTP/1.1\r\nHost: plugin\r\nContent-Length: %d\r\n\r\n%s"
          .formatted(method, call.toString().length(), call);
      plugin.write(StandardCharsets.UTF_8.encode(request));
      plugin.shutdownOutput();
      String response = new String(Channels.newInputStream(plugin).readAllBytes(), StandardCharsets.UTF_8);
      return JSON.readTree(response.substring(response.indexOf("\r\n\r\n")));
    }
  }

  /** @param namespace empty for that of this process */
  static void ip(String namespace, String... commands) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(namespace.isEmpty() ? List.of() : List.of("nsenter", "--net=" + namespace));
    words.addAll(List.of("ip", "-batch", "-"));
    Process ip = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (OutputStream input = ip.getOutputStream()) {
      input.write((String.join("\n", commands) + "\n").getBytes(StandardCharsets.UTF_8));
    }
    if (ip.waitFor() != 0) {
      throw new IOException("ip failed: " + List.of(commands));
    }
  }

  private HttpServer listenInNamespace() throws IOException {
    int descriptor = SystemCalls.open(namespace());
    SystemCalls.enterNetwork(descriptor);
    SystemCalls.close(descriptor);
    HttpServer web = HttpServer.create(new InetSocketAddress(80), 0);
    web.createContext("/", call -> {
      try (call) {
        call.sendResponseHeaders(200, -1);
      }
    });
    web.start();
    return web;
  }

  synchronized void stop() throws IOException {
    server.ifPresent(web -> web.stop(0));
    state = "exited";
    process.ifPresent(Process::destroy);
    for (String id : endpointIds) {
      callPlugin("DeleteEndpoint", JSON.createObjectNode().put("EndpointID", id));
    }
    endpointIds.clear();
  }
}
