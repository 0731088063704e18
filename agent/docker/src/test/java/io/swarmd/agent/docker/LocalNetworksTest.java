package io.swarmd.agent.docker;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.request.NetworkRequest;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.Network;
import io.swarmd.api.Task;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A fake Engine that has one network and refuses to create others. */
@Timeout(TEST_SECONDS)
class LocalNetworksTest {

  private static final String SETTINGS = "{\"Name\":\"settings\",\"Internal\":false,\"EnableIPv6\":false,"
      + "\"IPAM\":{\"Config\":[{\"Subnet\":\"192.0.2.0/24\"}]},\"Options\":{\"parent\":\"eth0\"}}";
  private static final String FORMER = """
      {"Name": "back", "Id": "1", "Driver": "swarmd", "Labels": {"com.docker.swarm.network.id": "former"}, "Containers": {}}""";

  private HttpServer played;
  /** The last network create request. */
  private volatile String requested = "";
  private volatile Runnable onCreate = () -> { };
  private Engine engine;

  @BeforeEach
  void start() throws IOException {
    played = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    played.createContext("/", exchange -> {
      boolean makes = exchange.getRequestMethod().equals("POST");
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      requested = makes ? body : requested;
      if (makes) {
        onCreate.run();
      }
      respond(exchange, makes ? 403 : 200, makes ? "{\"message\":\"Pool overlaps with other one on this address space\"}"
          : exchange.getRequestURI().getPath().endsWith("/settings") ? SETTINGS : "[{\"Name\":\"there\",\"Id\":\"1\"}]");
    });
    played.start();
    engine = new Engine("tcp://127.0.0.1:" + played.getAddress().getPort());
  }

  private static void respond(HttpExchange exchange, int status, String json) throws IOException {
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(bytes);
    }
  }

  @AfterEach
  void stop() {
    engine.close();
    played.stop(0);
  }

  private static List<NetworkRequest> bridge(String name) {
    return bridge(name, "");
  }

  private static List<NetworkRequest> bridge(String name, String settings) {
    Network.Builder network = Network.newBuilder().setId("id-" + name);
    network.getSpecBuilder().getAnnotationsBuilder().setName(name);
    network.getSpecBuilder().setNetwork(settings);
    network.getDriverStateBuilder().setName("bridge");
    Task.Builder task = Task.newBuilder();
    task.addNetworksBuilder().setNetwork(network);
    return NetworkRequest.of(task.build(), false);
  }

  @Test
  void reportsEngineErrorForSubnetInUse() {
    assertThatThrownBy(() -> new LocalNetworks(engine).make(bridge("new"))).isInstanceOf(EngineRefusal.class)
        .hasMessageContaining("Pool overlaps with other one on this address space");
  }

  @Test
  void reusesNetworkWithSameName() {
    assertThatCode(() -> new LocalNetworks(engine).make(bridge("there"))).doesNotThrowAnyException();
  }

  @Test
  void aTaskArrivesWhileTheEngineWaitsForIt() {
    LocalNetworks networks = new LocalNetworks(engine);
    onCreate = () -> networks.use("task", bridge("there"));
    assertThatCode(() -> networks.make(bridge("there"))).doesNotThrowAnyException();
  }

  @Test
  void advisesRestartIfEngineRefusesToRemoveEmptyNetwork() {
    played.removeContext("/");
    played.createContext("/", exchange -> {
      switch (exchange.getRequestMethod()) {
        case "POST" -> respond(exchange, 409, "{\"message\":\"network with name back already exists\"}");
        case "DELETE" -> respond(exchange, 403, "{\"message\":\"network back id 1 has active endpoints\"}");
        default -> respond(exchange, 200, exchange.getRequestURI().getPath().endsWith("/back") ? FORMER : "[" + FORMER + "]");
      }
    });
    Task task = Task.newBuilder().addNetworks(NetworkedEngine.overlay("back")).build();

    assertThatThrownBy(() -> new LocalNetworks(engine).make(NetworkRequest.of(task, true))).isInstanceOf(TemporaryFailure.class)
        .hasMessageContainingAll("former network back", "lists no container", "restart Docker");
  }

  /** As created on each node with {@code docker network create --config-only}. */
  @Test
  void usesConfigOnlyNetworkOfNode() {
    assertThatThrownBy(() -> new LocalNetworks(engine).make(bridge("new", "settings"))).isInstanceOf(EngineRefusal.class);
    assertThat(requested).contains("\"Subnet\":\"192.0.2.0/24\"", "\"parent\":\"eth0\"", "\"Driver\":\"bridge\"");
  }
}
