package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.Channel;
import io.swarmd.dockerapi.EngineApi;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.swarm.NodeLife;
import io.swarmd.dockerapi.system.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The errors of a node whose Engine has stopped. */
@Timeout(TEST_SECONDS)
class WithoutEngineTest {

  private static final int IMAGE_BYTES = 6 << 20;

  private Path directory;
  private FakeEngine engine;
  private EngineApi api;
  private UnixRequest client;

  /** A node that is in no swarm. */
  private static final class NodeOutsideSwarm implements NodeLife {

    @Override
    public Standing standing() {
      return new Standing(State.INACTIVE, "", "", Optional.<Channel>empty(), "", List.of());
    }

    @Override
    public String found(Founding founding) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void join(Joining joining) {}

    @Override
    public void leave(boolean force) {}

    @Override
    public void unlock(String key) {}
  }

  @BeforeEach
  void start() throws IOException {
    directory = Files.createTempDirectory("api");
    engine = new FakeEngine("1.51", Map.of("GET /info", new FakeEngine.CannedResponse(200, "{\"DockerRootDir\":\"/docker\"}")));
    api = EngineApi.start(List.of(new HttpEndpoint.Listener.Unix(directory.resolve("s"), Optional.empty())),
        new Program("1", "host", "x86_64", "6", "Linux", 1, 1, "/state"), new NodeOutsideSwarm(), engine.asLocal());
    client = new UnixRequest(directory.resolve("s"));
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
    Files.deleteIfExists(directory.resolve("s"));
    Files.delete(directory);
  }

  private JsonNode information() throws IOException {
    String answer = client.ask("GET /info");
    return new JsonMapper().readTree(answer.substring(answer.indexOf("\r\n\r\n")));
  }

  @Test
  void errorsNameTheMissingEngine() throws IOException {
    assertThat(information().path("DockerRootDir").asText()).isEqualTo("/docker");
    engine.close();
    String absent = "no Docker Engine answers at " + engine.address();
    for (String call : List.of("POST /containers/create", "POST /build", "POST /images/create?fromImage=a",
        "PUT /containers/a/archive", "POST /images/load")) {
      assertThat(client.ask(call)).as(call).startsWith("HTTP/1.1 501").contains(absent);
      assertThat(client.ask(call, "application/x-tar", "x".repeat(IMAGE_BYTES))).as(call).startsWith("HTTP/1.1 501")
          .contains(absent);
    }
    JsonNode information = information();
    assertThat(information.path("DockerRootDir").asText()).isEmpty();
    assertThat(information.path("Warnings").toString()).contains(absent);
  }
}
