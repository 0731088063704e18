package io.swarmd.stacks.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Response;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.state.StoreState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestsTest {

  private static ServiceTraits service(String routes, String... variables) {
    Service.Builder service = Service.newBuilder().setId("web");
    ServiceSpec.Builder spec = service.getSpecBuilder();
    spec.getAnnotationsBuilder().setName("shop_web").putLabels(Stack.LABEL, "shop").putLabels(Route.LABEL, routes);
    spec.getEndpointBuilder().addPortsBuilder().setTargetPort(3000);
    spec.getTaskBuilder().getContainerBuilder().setImage("app").addAllEnv(List.of(variables));
    return new ServiceTraits(service.build(), StoreState.of(service.build()));
  }

  @Test
  void requestsRoutesAsAProxyDoes() {
    ServiceTraits version =
        service("a.test/api strip, *.b.test:81/shop plain request-header=\"X-Key: 1\", c.test redirect=a.test");
    List<RouteRequest> requests = Requests.of(Stream.of("a.test/api", "*.b.test/shop", "c.test")
        .map(route -> Response.newBuilder().setRoute(route).build()).toList(), version);

    assertThat(requests).map(request -> request.getHost() + ":" + request.getPort() + request.getPath())
        .containsExactly("a.test:3000/", "www.b.test:81/shop");
    assertThat(requests.getFirst().getHeadersMap())
        .containsEntry("x-forwarded-proto", "https").containsEntry("x-forwarded-prefix", "/api");
    assertThat(requests.getLast().getHeadersMap())
        .containsEntry("x-forwarded-proto", "http").containsEntry("x-key", "1").doesNotContainKey("x-forwarded-prefix");
  }

  @Test
  void portIsRequestedUnderTheNamesThatClientsMayUse() {
    ServiceTraits version = service("a.test:80", "DJANGO_ALLOWED_HOSTS=.b.test,c.test");

    assertThat(Requests.candidates(version, Task.getDefaultInstance(), 8000)).map(one -> one.getScheme() + " " + one.getHost())
        .containsExactly("https a.test", " b.test", " localhost");
  }

  @ParameterizedTest
  @CsvSource({"app, 8000, true", "app, 9000, true", "wordpress:fpm, 9000, false", "app, 5432, false", "app, 25, false",
      "postgres, 8000, false", "elasticsearch, 9200, false"})
  void otherProtocolsGetNoRequest(String image, int port, boolean expected) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage(image);

    assertThat(Requests.maySpeakHttp(spec.build(), port)).isEqualTo(expected);
  }
}
