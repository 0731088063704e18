package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.local.FakeEngine.CannedResponse;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients with a version that the Engine rejects, as Engine 29 does below 1.44. */
@Timeout(TEST_SECONDS)
class OlderClientsTest {

  private Path directory;
  private FakeEngine engine;
  private LocalEngine local;
  private HttpEndpoint endpoint;
  private UnixRequest client;

  @BeforeEach
  void start() throws IOException {
    directory = Files.createTempDirectory("api");
    engine = new FakeEngine("1.44", "1.52", Map.of(
        "GET /info", new CannedResponse(200, "{\"Containers\":3}"),
        "GET /containers/json", new CannedResponse(200, "[]"),
        "GET /images/json", new CannedResponse(200, "[{\"Id\":\"i\",\"Size\":7,\"RepoTags\":[],\"RepoDigests\":[\"a@b\"]}]"),
        "GET /images/a/json", new CannedResponse(200, "{\"Id\":\"i\",\"Size\":7}"),
        "GET /system/df", new CannedResponse(200, "{\"Images\":[{\"Size\":7}]}"),
        "POST /containers/create", new CannedResponse(201, "{\"Id\":\"c1\"}"),
        "POST /volumes/prune", new CannedResponse(200, "{}")));
    local = engine.asLocal();
    endpoint = HttpEndpoint.start(List.of(new HttpEndpoint.Listener.Unix(directory.resolve("s"), Optional.empty())),
        new Routes(), Map.of(), new Passage(local));
    client = new UnixRequest(directory.resolve("s"));
  }

  @AfterEach
  void stop() throws IOException {
    endpoint.close();
    engine.close();
    Files.deleteIfExists(directory.resolve("s"));
    Files.delete(directory);
  }

  @ParameterizedTest
  @Tag("engine-62")
  @ValueSource(ints = {24, 40, 41, 43, 44, 48, 52, 56})
  void allClientVersionsAreServed(int minor) throws IOException {
    assertThat(client.ask("GET /v1." + minor + "/containers/json?all=1")).startsWith("HTTP/1.1 200").endsWith("[]");
    assertThat(engine.requests()).containsExactly("GET /v1." + Math.clamp(minor, 44, 52) + "/containers/json?all=1");
    assertThat(local.show("/v1." + minor + "/info").orElseThrow().path("Containers").asInt()).isEqualTo(3);
  }

  @Test
  void unsupportedVersionsAreForwardedUnchanged() throws IOException {
    assertThat(client.ask("GET /v1.23/containers/json")).startsWith("HTTP/1.1 400").contains("too old");
  }

  @Test
  void responsesHaveTheOldFields() throws IOException {
    assertThat(client.ask("GET /v1.42/images/json"))
        .endsWith("[{\"Id\":\"i\",\"Size\":7,\"RepoTags\":[\"<none>:<none>\"],\"RepoDigests\":[\"a@b\"],\"VirtualSize\":7}]");
    assertThat(client.ask("GET /v1.43/images/json")).contains("\"RepoTags\":[]", "\"VirtualSize\":7");
    assertThat(client.ask("GET /v1.43/images/a/json")).endsWith("{\"Id\":\"i\",\"Size\":7,\"VirtualSize\":7}");
    assertThat(client.ask("GET /v1.43/system/df")).endsWith("{\"Images\":[{\"Size\":7,\"VirtualSize\":7}]}");
    assertThat(client.ask("GET /v1.44/images/json")).doesNotContain("VirtualSize");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      40 | GET /images/json?filter=a&all=1 | | GET /v1.44/images/json?all=1&filters={"reference":{"a":true}}
      41 | POST /volumes/prune | | POST /v1.44/volumes/prune?filters={"all":{"true":true}}
      41 | POST /volumes/prune?filters={"label":["a"]} | | POST /v1.44/volumes/prune?filters={"label":["a"],"all":["true"]}
      42 | POST /volumes/prune?filters={"label":["a"]} | | POST /v1.44/volumes/prune?filters={"label":["a"]}
      41 | GET /containers/c/attach/ws?stream=1&stdin=0 | | GET /v1.44/containers/c/attach/ws?stream=1&stdin=1&stdout=1&stderr=1
      43 | POST /containers/create | {"MacAddress":"02:42:00:00:00:01"} | POST /v1.44/containers/create {"NetworkingConfig":{"EndpointsConfig":{"default":{"MacAddress":"02:42:00:00:00:01"}}}}
      43 | POST /containers/create | {"MacAddress":"02:42:00:00:00:01","HostConfig":{"NetworkMode":"n"},"NetworkingConfig":{"EndpointsConfig":{"n":{"Aliases":["a"]}}}} | POST /v1.44/containers/create {"HostConfig":{"NetworkMode":"n"},"NetworkingConfig":{"EndpointsConfig":{"n":{"Aliases":["a"],"MacAddress":"02:42:00:00:00:01"}}}}
      43 | POST /containers/create | {"HostConfig":{"Mounts":[{"Type":"bind","ReadOnly":true},{"Type":"bind"},{"Type":"volume","ReadOnly":true}]}} | POST /v1.44/containers/create {"HostConfig":{"Mounts":[{"Type":"bind","ReadOnly":true,"BindOptions":{"ReadOnlyNonRecursive":true}},{"Type":"bind"},{"Type":"volume","ReadOnly":true}]}}
      41 | POST /containers/create | {"HostConfig":{"Mounts":[{"Type":"bind","VolumeOptions":{},"BindOptions":{"Propagation":"rslave"}}]}} | POST /v1.44/containers/create {"HostConfig":{"Mounts":[{"Type":"bind","BindOptions":{"Propagation":"rslave"}}]}}
      43 | POST /containers/create | {"Image":"i"} | POST /v1.44/containers/create {"Image":"i"}
      """)
  void requestsWithChangedMeaningAreTranslated(int minor, String asked, String body, String requests) throws IOException {
    String line = asked.replaceFirst(" ", " /v1." + minor).replace("{", "%7B").replace("}", "%7D").replace("\"", "%22");
    assertThat(body == null ? client.ask(line) : client.ask(line, "application/json", body)).startsWith("HTTP/1.1 ");
    assertThat(engine.requests()).last().extracting(text -> URLDecoder.decode(text, StandardCharsets.UTF_8))
        .isEqualTo(requests);
  }
}
