package io.swarmd.dockerapi.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.dockerapi.compat.EngineCall;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerFiltersTest {

  private static ContainerFilters translate(String filters, int limit) {
    String query = "limit=" + limit + "&filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8);
    return ContainerFilters.of(EngineCall.of("GET", "/containers/json?" + query), () -> Map.of("copy1", "id1", "copy2", "id2"));
  }

  /** An Engine rejects filters that mix lists and objects. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"network":["id1"]}                      | 0 | limit=0&filters={"network":{"id1":true,"copy1":true}} | a b c
      {"network":{"x":true},"name":{"a":true}} | 3 | limit=3&filters={"network":{"x":true},"name":{"a":true}} | a b c
      {"is-task":["true"],"label":["l"]}       | 0 | limit=0&filters={"label":{"l":true}} | a
      {"is-task":{"0":true}}                   | -1 | limit=-1&filters={} | b c
      {"is-task":["false"]}                    | 1 | filters={}&all=1 | b
      """)
  void filtersAreTranslated(String asked, int limit, String query, String selected) throws IOException {
    JsonNode containers = new JsonMapper().readTree("""
        [{"Id":"a","Labels":{"com.docker.swarm.task.id":"t"}},{"Id":"b","Labels":{}},{"Id":"c","Labels":null}]""");
    ContainerFilters filters = translate(asked, limit);
    assertThat(URLDecoder.decode(filters.call().query(), StandardCharsets.UTF_8)).isEqualTo(query);
    assertThat(String.join(" ", filters.select(containers).findValuesAsText("Id"))).isEqualTo(selected);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"service":["web"]}          | invalid filter 'service'
      {"is-task":["yes"]}          | invalid filter 'is-task=[yes]'
      {"is-task":["true","false"]} | invalid filter 'is-task=[true false]'
      {"name":"web"}               | invalid filter: "web" must be in a list
      nonsense                     | invalid filters
      """)
  void invalidFiltersAreRejected(String asked, String message) {
    assertThatThrownBy(() -> translate(asked, 0)).hasMessageStartingWith(message);
  }
}
