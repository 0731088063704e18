package io.swarmd.stacks.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.model.route.Route;
import io.swarmd.store.stack.TaskProbes.Served;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ExpectationTest {

  private static final Baseline OLD =
      Baseline.newBuilder().addAllPorts(List.of(80, 9090)).addDeclaredPorts(80).addRoutes("a.test").build();

  private static ServiceSpec.Builder routed(String routes) {
    return ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().putLabels(Route.LABEL, routes));
  }

  private static Expectation expectation(Baseline old, ServiceSpec next, boolean isRollback) {
    return Expectation.of(old, next, Route.of(next.getAnnotations()), isRollback);
  }

  @Test
  void changedDeclaredPortReplacesTheOldOne() {
    assertThat(expectation(OLD, routed("a.test:8080").build(), false).ports()).containsExactly(8080, 9090);
  }

  @Test
  void whatTheOldVersionDidNotServeIsNotExpected() {
    assertThat(expectation(OLD, routed("a.test:80, b.test:81").build(), false))
        .isEqualTo(new Expectation(Set.of(80, 9090), Set.of("a.test"), false, Set.of()));
  }

  @Test
  void healthCheckDecidesUnlessItIsDisabled() {
    ServiceSpec.Builder spec = routed("a.test:80");
    HealthConfig.Builder check = spec.getTaskBuilder().getContainerBuilder().getHealthcheckBuilder().addTest("CMD");
    assertThat(expectation(OLD, spec.build(), false)).isEqualTo(Expectation.NOTHING);

    check.setTest(0, "NONE");
    assertThat(expectation(OLD, spec.build(), false).ports()).containsExactly(80, 9090);
  }

  @Test
  void rollbackNeedsNoPortThatOnlyTheBadVersionHas() {
    Expectation expected = expectation(Baseline.newBuilder().addPorts(81).build(), routed("a.test:80").build(), true);

    assertThat(expected.unmet(new Served(Set.of(80), Map.of()))).isEmpty();
    assertThat(expected.unmet(new Served(Set.of(), Map.of()))).contains("listens on no port");
  }

  @Test
  void timeoutIsNeitherSuccessNorFault() {
    Expectation expected = expectation(OLD, routed("a.test:80").build(), false);
    Served silent = new Served(Set.of(80, 9090), Map.of());

    assertThat(expected.fault(silent)).isEmpty();
    assertThat(expected.unmet(silent)).contains("does not respond to a.test");
    assertThat(expected.unmet(new Served(silent.ports(), Map.of("a.test", 499)))).isEmpty();
  }
}
