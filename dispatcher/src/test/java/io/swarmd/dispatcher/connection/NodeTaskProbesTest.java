package io.swarmd.dispatcher.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.model.route.Route;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeTaskProbesTest {

  @Test
  void requestsRoutesAsAProxyDoes() {
    List<RouteRequest> requests = NodeTaskProbes.requests(
        Route.parseAll("a.test/api strip, *.b.test:81/shop plain request-header=\"X-Key: 1\", c.test redirect=a.test"),
        EndpointSpec.newBuilder().addPorts(PortConfig.newBuilder().setTargetPort(3000)).build()).getRequestsList();

    assertThat(requests).map(request -> request.getHost() + ":" + request.getPort() + request.getPath())
        .containsExactly("a.test:3000/", "www.b.test:81/shop");
    assertThat(requests.getFirst().getHeadersMap())
        .containsEntry("x-forwarded-proto", "https").containsEntry("x-forwarded-prefix", "/api");
    assertThat(requests.getLast().getHeadersMap())
        .containsEntry("x-forwarded-proto", "http").containsEntry("x-key", "1").doesNotContainKey("x-forwarded-prefix");
  }
}
