package io.swarmd.dockerapi.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class OlderLeaderWarningsTest {

  private static final String TYPO = "did you mean swarmd.sticky?";

  @Test
  void labelsAreCheckedHereOnlyIfTheLeaderSendsNoWarnings() throws IOException {
    JsonNode spec = new JsonMapper().readTree("""
        {"Name": "web", "Labels": {"swarmd.stiky": "true"}, "TaskTemplate": {"ContainerSpec": {"Image": "host"}}}""");
    try (PopulatedCluster cluster = new PopulatedCluster(0)) {
      assertThat(cluster.post("/services/create", 44, spec)).startsWith("HTTP/1.1 201").doesNotContain(TYPO);

      cluster.olderLeader = true;

      assertThat(cluster.post("/services/create", 44, spec)).contains(TYPO);
    }
  }
}
