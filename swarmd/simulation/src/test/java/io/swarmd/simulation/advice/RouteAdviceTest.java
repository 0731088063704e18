package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.ProxyChecks.Port;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.NextStep;
import io.swarmd.store.route.ProxyReports;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RouteAdviceTest extends AdvisedSwarm implements ProxyReports {
  private static final String HOST = "shop.test";
  private static final String ROUTE = "--label " + Route.LABEL + "=" + HOST;
  private static final Timestamp HANG = Timestamp.newBuilder().setSeconds(42).build();

  private final Set<String> hung = new HashSet<>();

  @BeforeEach
  void createSite() {
    swarmctl("network create --name front --driver overlay");
    create("web", "--network front " + ROUTE + ":80~plain");
  }

  @Override
  ProxyReports proxyReports() {
    return this;
  }

  @Override
  public RouteStatus addTo(RouteStatus route) {
    return route;
  }

  @Override
  public Optional<ProxyChecks> checks(String proxyId) {
    ProxyChecks.Builder checks = ProxyChecks.newBuilder().putRoutes(HOST, RouteChecks.ok(""));
    for (Task task : liveTasks("web")) {
      Map.of(80, Port.OPEN, 81, Port.REFUSED, 443, Port.EXPECTS_TLS)
          .forEach((port, result) -> checks.putPorts(RouteProxy.portKey(task.getId(), port), result));
      if (hung.contains(task.getId())) {
        checks.addFailing(HOST).putFailingSince(HOST, HANG);
      }
    }
    return Optional.of(checks.build());
  }

  @Test
  void hungSite() {
    hung.add(liveTasks("web").getFirst().getId());
    assertThat(List.of(status(HOST), status("web")))
        .allMatch(status -> status.getLevel() == ObjectStatus.Level.CRITICAL && status.getSince().equals(HANG));
    follow(NextStep.RESTART_IF_HUNG, "web");
  }

  @Test
  void wrongPort() {
    update("web", "--force " + ROUTE + ":81~plain");
    awaitAdvice(NextStep.CHECK_PORT, "web");
    update("web", ROUTE + ":80~plain");
  }

  @Test
  void portWithTls() {
    update("web", "--force " + ROUTE + ":443~plain");
    assertThat(follow(NextStep.LIST_ROUTE_CHECKS)).contains("specify a port with plain HTTP");
    update("web", ROUTE + ":80~plain");
  }

  @Test
  void crashingSite() {
    update("web", "--image registry.example/app:bad");
    assertThat(follow(NextStep.CHECK_SERVICE, "web")).contains("web");
    follow(NextStep.ROLL_BACK, "web");
  }

  @Test
  void routeOfTwoServices() {
    update("web", "--label " + Stack.LABEL + "=shop " + ROUTE + ":80~plain");
    create("blog", "--label " + Stack.LABEL + "=shop --network front " + ROUTE + ":80~plain");
    awaitAdvice(NextStep.CORRECT_ROUTE, "blog");
    update("blog", "--label-rm " + Route.LABEL);
  }
}
