package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.local.FakeEngine.CannedResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests and responses of clients with a newer API version than the Engine. */
@Timeout(TEST_SECONDS)
class ClientsOfOlderEnginesTest {

  private static final String JSON = "application/json";
  private static final String TWO_NETWORKS = "{\"Image\":\"img\",\"HostConfig\":{\"NetworkMode\":\"b\"},\"NetworkingConfig\":"
      + "{\"EndpointsConfig\":{\"a\":{\"Aliases\":[\"x\"]},\"b\":{\"MacAddress\":\"02:42:00:00:00:09\"}}}}";

  private Path directory;
  private FakeEngine engine;
  private HttpEndpoint endpoint;
  private UnixRequest client;

  @BeforeEach
  void start() throws IOException {
    directory = Files.createTempDirectory("api");
    engine = new FakeEngine("1.41", Map.of(
        "GET /containers/json", new CannedResponse(200, "[]"),
        "GET /system/df", new CannedResponse(200, "{\"LayersSize\":7,\"Images\":[]}"),
        "POST /containers/create", new CannedResponse(201, "{\"Id\":\"c1\"}"),
        "POST /networks/a/connect", new CannedResponse(200, ""),
        "DELETE /containers/c1", new CannedResponse(204, "")));
    endpoint = HttpEndpoint.start(List.of(new HttpEndpoint.Listener.Unix(directory.resolve("s"), Optional.empty())),
        new Routes(), Map.of(), new Passage(engine.asLocal()));
    client = new UnixRequest(directory.resolve("s"));
  }

  @AfterEach
  void stop() throws IOException {
    endpoint.close();
    engine.close();
    Files.deleteIfExists(directory.resolve("s"));
    Files.delete(directory);
  }

  @Test
  void newestCommonVersionIsUsed() throws IOException {
    assertThat(client.ask("GET /v1.50/containers/json?all=1")).startsWith("HTTP/1.1 200")
        .containsIgnoringCase("Api-Version: 1.56").endsWith("[]");
    client.ask("GET /v1.30/containers/json");
    client.ask("GET /containers/json");
    assertThat(engine.requests()).containsExactly(
        "GET /v1.41/containers/json?all=1", "GET /v1.30/containers/json", "GET /v1.41/containers/json");
  }

  @Test
  @Tag("engine-59")
  void namedVolumesAreNotPrunedByDefault() throws IOException {
    assertThat(client.ask("POST /v1.42/volumes/prune")).startsWith("HTTP/1.1 400").contains("\"message\":", "1.42");
    assertThat(client.ask("POST /volumes/prune")).startsWith("HTTP/1.1 400");
    assertThat(engine.requests()).isEmpty();
    client.ask("POST /v1.41/volumes/prune");
    client.ask("POST /v1.50/volumes/prune?filters=%7B%22all%22%3A%7B%22true%22%3Atrue%7D%7D");
    assertThat(engine.requests()).containsExactly("POST /v1.41/volumes/prune", "POST /v1.41/volumes/prune?filters=%7B%7D");
  }

  @Test
  void diskUsageHasTotals() throws IOException {
    assertThat(client.ask("GET /v1.52/system/df")).contains(
        "\"ImageUsage\":{\"ActiveCount\":0,\"TotalCount\":0,\"TotalSize\":7,\"Reclaimable\":0}");
    assertThat(client.ask("GET /v1.51/system/df")).endsWith("{\"LayersSize\":7,\"Images\":[]}");
  }

  @Test
  void containerIsConnectedToOtherNetworksAfterCreation() throws IOException {
    assertThat(client.ask("POST /v1.44/containers/create?name=n", JSON, TWO_NETWORKS)).startsWith("HTTP/1.1 201")
        .endsWith("{\"Id\":\"c1\"}");
    assertThat(engine.requests()).filteredOn(requests -> requests.startsWith("POST")).containsExactly(
        "POST /v1.41/containers/create?name=n {\"Image\":\"img\",\"HostConfig\":{\"NetworkMode\":\"b\"},"
            + "\"NetworkingConfig\":{\"EndpointsConfig\":{\"b\":{}}},\"MacAddress\":\"02:42:00:00:00:09\"}",
        "POST /v1.41/networks/a/connect {\"Container\":\"c1\",\"EndpointConfig\":{\"Aliases\":[\"x\"]}}");
  }

  @Test
  void containerIsRemovedIfConnectingFails() throws IOException {
    assertThat(client.ask("POST /v1.44/containers/create", JSON, TWO_NETWORKS.replace("\"a\"", "\"gone\"")))
        .startsWith("HTTP/1.1 404").endsWith("{\"message\":\"page not found\"}\n");
    assertThat(engine.requests()).last().isEqualTo("DELETE /v1.41/containers/c1");
  }
}
