package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Forwards requests to a fake Engine; the tests of the daemon use real ones. */
@Timeout(TEST_SECONDS)
class EngineForwardingTest {

  private Path directory;
  private ServerSocketChannel engine;
  private LocalEngine local;
  private HttpEndpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    directory = Files.createTempDirectory("api");
    engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    engine.bind(UnixDomainSocketAddress.of(directory.resolve("engine")));
    local = LocalEngine.at("unix://" + directory.resolve("engine")).redirectingSocketTo(Optional.of(Path.of("/run/swarm.sock")));
    // An Engine has one second for this answer. A busy machine may take longer, and the next ping then asks again.
    await().pollDelay(Duration.ZERO).ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> assertThat(abilities()).containsExactlyEntriesOf(Map.of("Builder-Version", "2")));
    endpoint = HttpEndpoint.start(List.of(new HttpEndpoint.Listener.Unix(directory.resolve("s"), Optional.empty())),
        new Routes(), Map.of(), new Passage(local));
  }

  /** Returns the headers that announce the Engine's features. */
  private Map<String, String> abilities() throws IOException {
    CompletableFuture<Map<String, String>> said = CompletableFuture.supplyAsync(local::abilities);
    try (SocketChannel asked = engine.accept()) {
      hears(asked, "\r\n\r\n");
      asked.write(StandardCharsets.UTF_8.encode(
          "HTTP/1.1 200 OK\r\nApi-Version: 1.51\r\nBuilder-Version: 2\r\nContent-Length: 0\r\n\r\n"));
      return said.join();
    }
  }

  @AfterEach
  void stop() throws IOException {
    endpoint.close();
    engine.close();
    Files.deleteIfExists(directory.resolve("s"));
    Files.delete(directory.resolve("engine"));
    Files.delete(directory);
  }

  private SocketChannel asks(String request) throws IOException {
    SocketChannel client = new UnixRequest(directory.resolve("s")).connect();
    client.write(StandardCharsets.UTF_8.encode(request + "\r\n\r\n"));
    return client;
  }

  private static String hears(SocketChannel channel, String end) throws IOException {
    StringBuilder requests = new StringBuilder();
    ByteBuffer one = ByteBuffer.allocate(1);
    while (!requests.toString().endsWith(end) && channel.read(one) > 0) {
      requests.append((char) one.flip().get());
      one.clear();
    }
    return requests.toString();
  }

  @Test
  void engineConnectionClosesWhenTheClientLeavesEarly() throws IOException {
    SocketChannel client = asks("POST /containers/x/stop?t=600 HTTP/1.1\r\nHost: any");
    try (SocketChannel asked = engine.accept()) {
      assertThat(hears(asked, "\r\n\r\n")).startsWith("POST /v1.51/containers/x/stop?t=600 HTTP/1.1\r\n");
      client.close();
      assertThat(hears(asked, "never")).isEmpty();
    }
  }

  @Test
  void upgradedConnectionsCanBeHalfClosed() throws IOException {
    try (SocketChannel client = asks("POST /session HTTP/1.1\r\nHost: \r\nConnection: Upgrade\r\nUpgrade: h2c\r\n"
        + "X-Way: 1\r\nX-Way: 2");
        SocketChannel asked = engine.accept()) {
      assertThat(hears(asked, "\r\n\r\n")).contains("Upgrade: h2c\r\n", "X-Way: 1\r\n", "X-Way: 2\r\n");
      asked.write(StandardCharsets.UTF_8.encode(
          "HTTP/1.1 101 Switching\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\nfirst"));
      assertThat(hears(client, "first")).startsWith("HTTP/1.1 101 ").contains("Upgrade: h2c\r\n");
      client.write(StandardCharsets.UTF_8.encode("all"));
      client.shutdownOutput();
      assertThat(hears(asked, "never")).isEqualTo("all");
      asked.write(StandardCharsets.UTF_8.encode("last"));
      asked.close();
      assertThat(hears(client, "never")).isEqualTo("last");
    }
  }

  @Test
  void inputThatTheEngineRejectsNeitherLosesOutputNorResetsTheConnection() throws IOException {
    try (SocketChannel client = asks("POST /session HTTP/1.1\r\nHost: \r\nConnection: Upgrade\r\nUpgrade: tcp");
        SocketChannel asked = engine.accept()) {
      hears(asked, "\r\n\r\n");
      asked.write(StandardCharsets.UTF_8.encode("HTTP/1.1 101 Switching\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n"));
      hears(client, "\r\n\r\n");
      asked.shutdownInput();
      // More than the sockets can buffer, so the relay has failed to forward some of it.
      client.write(ByteBuffer.allocate(4 << 20));
      asked.write(StandardCharsets.UTF_8.encode("last"));
      asked.close();

      assertThat(hears(client, "never")).isEqualTo("last");
      assertThat(client.write(StandardCharsets.UTF_8.encode("late"))).isEqualTo(4);
    }
  }

  @Test
  void stuckEngineKeepsItsAnnouncedFeatures() throws Exception {
    assertThat(local.abilities()).containsEntry("Builder-Version", "2");
    engine.close();
    assertThat(local.abilities()).isEmpty();
  }

  @Test
  void newContainerGetsTheSwarmsSocketInPlaceOfDockers() throws IOException {
    String body = """
        {"HostConfig":{"Binds":["%s:/var/run/docker.sock:ro","/run:/b"],"Mounts":[{"Type":"bind","Source":"%s"}]}}""";
    String sent = body.formatted("/var/run/docker.sock", "/run/docker.sock");

    try (SocketChannel client = asks("POST /v1.51/containers/create HTTP/1.1\r\nHost: a\r\nContent-Length: " + sent.length())) {
      client.write(StandardCharsets.UTF_8.encode(sent));
      try (SocketChannel asked = engine.accept()) {
        assertThat(hears(asked, "]}}")).endsWith(body.formatted("/run/swarm.sock", "/run/swarm.sock"));
      }
    }
  }
}
