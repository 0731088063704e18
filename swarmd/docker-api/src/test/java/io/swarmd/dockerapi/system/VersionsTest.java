package io.swarmd.dockerapi.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.system.SystemRoutes.Versions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionsTest {

  private static final Program PROGRAM = new Program("1.0", "host", "x86_64", "6.1", "Debian", 2, 1, "/state");

  @ParameterizedTest
  @CsvSource({"1.41, 1.12", "1.52, 1.24", "1.99, 1.44"})
  void versionRangeAndEngineVersionAreShown(String newest, String oldest) throws Exception {
    String spoken = "\"ApiVersion\":\"" + newest + "\",\"MinAPIVersion\":\"" + oldest + "\"";
    ObjectNode shown = new Versions(PROGRAM).beside((ObjectNode) new JsonMapper().readTree("{" + spoken
        + ",\"Components\":[{\"Name\":\"Engine\",\"Details\":{" + spoken + "}},{\"Name\":\"runc\",\"Details\":{}}]}"));
    assertThat(shown.path("ApiVersion").asText()).isEqualTo("1.56");
    assertThat(shown.path("MinAPIVersion").asText()).isEqualTo("1.24");
    assertThat(shown.at("/Components/0/Details/ApiVersion").asText()).isEqualTo(newest);
    assertThat(shown.at("/Components/0/Details/MinAPIVersion").asText()).isEqualTo(oldest);
    assertThat(shown.at("/Components/1/Details")).isEmpty();
  }
}
