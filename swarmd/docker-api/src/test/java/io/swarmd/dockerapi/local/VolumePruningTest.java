package io.swarmd.dockerapi.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.local.FakeEngine.CannedResponse;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumePruningTest {

  private static final String VOLUMES = """
      {"Volumes": [
        {"Name": "home", "Driver": "local", "Labels": {"a": "1"}},
        {"Name": "named", "Driver": "local", "Labels": {"a": "1"}, "UsageData": {"Size": 5}},
        {"Name": "anonymous", "Driver": "local", "Labels": {"com.docker.volume.anonymous": ""}, "UsageData": {"Size": 2}},
        {"Name": "nfs", "Driver": "local", "Options": {"type": "nfs"}},
        {"Name": "plugin", "Driver": "other"},
        {"Name": "used", "Driver": "local"}]}""";

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      1.51 | 1.50 | {}                                 | {"VolumesDeleted":["anonymous"],"SpaceReclaimed":2}
      1.51 | 1.41 | {}                                 | {"VolumesDeleted":["named","anonymous"],"SpaceReclaimed":7}
      1.41 | 1.50 | {"all":["true"]}                   | ["named","anonymous"]
      1.41 | 1.50 | {}                                 | docker volume prune --all
      1.51 | 1.50 | {"all":["1"],"label":["a=1"]}      | ["named"]
      1.51 | 1.50 | {"all":["1"],"label":["a="]}       | []
      1.51 | 1.50 | {"all":["1"],"label!":["a"]}       | ["anonymous"]
      1.51 | 1.50 | {"all":["yes"]}                    | invalid filter 'all'
      1.51 | 1.50 | {"until":["1h"]}                   | invalid filter 'until'
      """)
  void prunesAsTheEngineWouldExceptKeptVolumes(String engine, String client, String filters, String result) throws IOException {
    assertThat(prune(engine, client, filters, "home"::equals)).contains(result);
  }

  @Test
  void prunesNothingWhileTheKeptVolumesAreUnknown() throws IOException {
    assertThat(prune("1.51", "1.50", "{}", _ -> {
      throw new Failure(503, "locked");
    })).startsWith("HTTP/1.1 503");
  }

  private String prune(String engineVersion, String clientVersion, String filters, Predicate<String> kept) throws IOException {
    Map<String, CannedResponse> responses = new HashMap<>(Map.of("GET /volumes", new CannedResponse(200, VOLUMES),
        "GET /system/df", new CannedResponse(200, VOLUMES), "DELETE /volumes/used", new CannedResponse(409, "{}")));
    List.of("home", "named", "anonymous", "nfs", "plugin")
        .forEach(name -> responses.put("DELETE /volumes/" + name, new CannedResponse(204, "")));
    Path socket = directory.resolve("s");
    Routes routes = new Routes();
    try (FakeEngine engine = new FakeEngine(engineVersion, responses)) {
      new VolumePruning(engine.asLocal(), kept).routes(routes);
      List<HttpEndpoint.Listener> listeners = List.of(new HttpEndpoint.Listener.Unix(socket, Optional.empty()));
      try (HttpEndpoint _ = HttpEndpoint.start(listeners, routes, Map.of())) {
        return new UnixRequest(socket)
            .ask("POST /v" + clientVersion + "/volumes/prune?filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8));
      }
    }
  }
}
