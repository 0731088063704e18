package io.swarmd.agent.docker.engine;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.swarmd.api.NodeDescription;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The server at Docker's address may be another program, or may not support every call. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class OtherEngineTest {

  private static final Map<String, String> RESPONSES = Map.of(
      "/info", "{\"Name\":\"h\",\"ServerVersion\":\"4.3.1\",\"OSType\":\"linux\",\"Plugins\":{\"Network\":[\"bridge\"]}}");

  private final AtomicInteger descriptions = new AtomicInteger();
  private volatile String podman = "";
  private HttpServer server;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", exchange -> {
      String path = exchange.getRequestURI().getPath();
      String known = path.equals("/_ping") && !podman.isEmpty() ? "OK" : RESPONSES.get(path);
      exchange.getResponseHeaders().add("Libpod-Api-Version", podman);
      descriptions.addAndGet(path.equals("/info") ? 1 : 0);
      byte[] answer = (known == null ? "{\"message\":\"Path " + path + " is not supported\"}" : known)
          .getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(known == null ? 404 : 200, answer.length);
      exchange.getResponseBody().write(answer);
      exchange.close();
    });
    server.start();
  }

  @AfterEach
  void tearDown() {
    server.stop(0);
  }

  @Test
  void unsupportedCallMeansMissingFeature() {
    try (Engine engine = new Engine("tcp://127.0.0.1:" + server.getAddress().getPort());
        EngineInfo inquiry = new EngineInfo(engine, Thread::startVirtualThread)) {
      NodeDescription description = inquiry.query().join();
      assertThat(description.getEngine().getEngineVersion()).isEqualTo("4.3.1");
      assertThat(description.getEngine().getPluginsList()).extracting(plugin -> plugin.getType() + " " + plugin.getName())
          .containsExactly("Network bridge", "Network overlay");
    }
  }

  /** The call takes many seconds on a busy machine, and describing a node has a timeout. */
  @Test
  void podmanDescribesItselfOnceForEachVersion() {
    podman = "4.3.1";
    try (Engine engine = new Engine("tcp://127.0.0.1:" + server.getAddress().getPort());
        EngineInfo inquiry = new EngineInfo(engine, Thread::startVirtualThread)) {
      assertThat(EngineInfo.isPodman(engine)).isTrue();
      for (int call = 0; call < 3; call++) {
        assertThat(inquiry.query().join().getHostname()).isEqualTo("h");
      }
      assertThat(descriptions).hasValue(1);
      podman = "5.0.0";
      inquiry.query().join();
      assertThat(descriptions).hasValue(2);
    }
  }
}
