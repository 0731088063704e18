package io.swarmd.dockerapi.member;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.Released;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All routes of each release still exist, for Docker's clients and other programs. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class ReleasedRoutesTest {

  private static final String UNKNOWN = "page not found";

  @ParameterizedTest
  @MethodSource(Released.EACH)
  void everyRouteIsThere(Release release) throws IOException {
    try (PopulatedCluster cluster = new PopulatedCluster(0)) {
      cluster.life.state = State.INACTIVE;
      List<String> routes = Released.lines(release, "routes");
      assertThat(cluster.request("GET /no/such/route")).contains(UNKNOWN);
      for (String route : routes) {
        assertThat(cluster.request(route)).as(route).startsWith("HTTP/1.1 ").doesNotContain(UNKNOWN);
      }
    }
  }

  /** Clients that were written for events of other types send such filters. */
  @Test
  void onlyEventsAcceptUnknownFilters() throws IOException {
    try (PopulatedCluster cluster = new PopulatedCluster(0)) {
      String filters = "filters=%7B%22bogus%22%3A%5B%22a%22%5D%7D";
      assertThat(cluster.request("GET /events?until=1&" + filters)).startsWith("HTTP/1.1 200");
      for (String list : List.of("services", "tasks", "nodes", "networks", "secrets", "configs")) {
        assertThat(cluster.request("GET /" + list + "?" + filters)).as(list).startsWith("HTTP/1.1 400").contains("'bogus'");
      }
    }
  }
}
