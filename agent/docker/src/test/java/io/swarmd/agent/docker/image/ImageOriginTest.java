package io.swarmd.agent.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.images.SavedImages;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The containerd image store's descriptions of redis:7, after moby's daemon/containerd/image_identity.go. */
class ImageOriginTest {

  private static final String ID = "sha256:" + "a".repeat(64);

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      1.51 |                                                        | true  | true
      1.53 |                                                        | false | false
      1.53 | {"Build": [{"Ref": "b1"}]}                             | false | false
      1.53 | {"Pull": [{"Repository": "docker.io/acme/redis"}]}     | false | false
      1.53 | {"Pull": [{"Repository": "docker.io/library/redis"}]}  | true  | false
      """)
  void onlyAPullOfTheSameRepositoryCounts(String api, String identity, boolean isPulled, boolean isGuess, @TempDir Path directory)
      throws IOException {
    JsonNode image = new ObjectMapper().readTree("{\"Id\": \"%1$s\", \"Descriptor\": {}, \"RepoDigests\": [\"redis@%1$s\"]%2$s}"
        .formatted(ID, identity == null ? "" : ", \"Identity\": " + identity));
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/_ping", exchange -> {
      exchange.getResponseHeaders().add("Api-Version", api);
      exchange.sendResponseHeaders(200, -1);
    });
    server.start();
    try (Engine engine = new Engine("tcp://127.0.0.1:" + server.getAddress().getPort())) {
      EngineImages images =
          new EngineImages(engine, new SavedImages(directory, _ -> InputStream.nullInputStream(), InstantSource.system()));

      assertThat(images.isFromRegistry("redis:7", image)).isEqualTo(isPulled);
      assertThat(images.pulledNames(image)).as("what other nodes record").hasSize(isPulled ? 1 : 0);
      assertThat(images.isOfUnknownOrigin(image)).isEqualTo(isGuess);

      images.saved().registryNames().remember(ID, List.of("redis@" + ID));
      assertThat(images.isFromRegistry("redis:7", image)).as("another node has pulled it").isTrue();
    } finally {
      server.stop(0);
    }
  }
}
