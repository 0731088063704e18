package io.swarmd.dockerapi.member;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.testtools.DocumentedEndpoints;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The endpoints that the manual lists. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class EndpointsTest {

  private static final String UNKNOWN = "page not found";

  @Test
  void everyEndpointIsThere() throws IOException {
    try (PopulatedCluster cluster = new PopulatedCluster(0)) {
      cluster.life.state = State.INACTIVE;
      List<String> routes = DocumentedEndpoints.requests();
      assertThat(routes).contains("GET /services/one");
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
