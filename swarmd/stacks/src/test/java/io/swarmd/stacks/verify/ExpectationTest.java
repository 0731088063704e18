package io.swarmd.stacks.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.DeployStep.Response;
import io.swarmd.model.route.Route;
import io.swarmd.stacks.verify.Expectation.Tolerance;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.TaskProbes.Served;
import io.swarmd.store.state.StoreState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpectationTest {

  private static final Baseline OLD = Baseline.newBuilder().addAllPorts(List.of(80, 9090)).addDeclaredPorts(80)
      .addResponses(Response.newBuilder().setRoute("a.test").setStatus(200)).build();

  private static ServiceSpec.Builder routed(String routes) {
    return ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().putLabels(Route.LABEL, routes));
  }

  private static Expectation expectation(Baseline old, ServiceSpec.Builder next, Tolerance tolerance) {
    return Expectation.of(old, new ServiceTraits(Service.newBuilder().setSpec(next).build(), StoreState.of()), tolerance);
  }

  private static Served responding(int status) {
    return new Served(Set.of(80), Map.of("a.test", status));
  }

  @Test
  void changedDeclaredPortReplacesTheOldOne() {
    Baseline old = OLD.toBuilder().addResponses(Response.newBuilder().setPort(80).setHost("localhost")).build();
    Expectation expected = expectation(old, routed("a.test:8080"), Tolerance.NONE);

    assertThat(expected.ports()).containsExactly(8080);
    assertThat(expected.responses()).map(Requests::key).containsExactly("a.test", "port 8080 (Host: localhost)");
  }

  @Test
  void undeclaredPortIsNeededOnlyIfNoneIsDeclared() {
    Expectation expected = expectation(OLD, routed("a.test:80"), Tolerance.NONE);
    assertThat(expected.evaluate(responding(200))).isEqualTo(Finding.WORKS);
    assertThat(expected.remark(responding(200))).contains("no longer listens on port 9090");

    Baseline undeclared = Baseline.newBuilder().addAllPorts(OLD.getPortsList()).build();
    assertThat(expectation(undeclared, ServiceSpec.newBuilder(), Tolerance.NONE).evaluate(responding(200)).problem())
        .isEqualTo("does not listen on port 9090, only on 80");
  }

  @Test
  void whatTheOldVersionDidNotServeIsNotExpected() {
    assertThat(expectation(OLD, routed("a.test:80, b.test:81"), Tolerance.NONE).describe())
        .containsExactly("listens on port 80", "responds to a.test without an error");
  }

  @Test
  void healthCheckAddsToTheChecks() {
    ServiceSpec.Builder spec = routed("a.test:80");
    spec.getTaskBuilder().getContainerBuilder().getHealthcheckBuilder().addTest("CMD");

    assertThat(expectation(OLD, spec, Tolerance.NONE)).isEqualTo(expectation(OLD, routed("a.test:80"), Tolerance.NONE));
  }

  @ParameterizedTest
  @CsvSource({"200, 302, NONE, WORKS", "302, 400, NONE, WRONG", "200, 404, NONE, WRONG", "200, 429, NONE, WORKS",
      "404, 403, NONE, WORKS", "404, 500, NONE, WRONG", "200, 503, NONE, UNAVAILABLE", "200, 404, ROLLBACK, WORKS",
      "200, 500, ROLLBACK, WRONG", "200, 500, ACCEPTED_CHANGES, WORKS"})
  void statusMustBeNoWorse(int before, int after, Tolerance tolerance, Finding.Kind kind) {
    Baseline.Builder old = OLD.toBuilder();
    old.getResponsesBuilder(0).setStatus(before);

    assertThat(expectation(old.build(), routed("a.test:80"), tolerance).evaluate(responding(after)).kind()).isEqualTo(kind);
  }

  @Test
  void baselineOfTheSixthReleaseRulesOutServerErrors() {
    Expectation expected =
        expectation(OLD.toBuilder().clearResponses().addRoutes("a.test").build(), routed("a.test:80"), Tolerance.NONE);

    assertThat(expected.evaluate(responding(499))).isEqualTo(Finding.WORKS);
    assertThat(expected.evaluate(responding(500)).problem()).isEqualTo("responds to a.test with status 500");
  }

  @Test
  void rollbackNeedsNoPortThatOnlyTheBadVersionHas() {
    Expectation expected = expectation(Baseline.newBuilder().addPorts(81).build(), routed("a.test:80"), Tolerance.ROLLBACK);

    assertThat(expected.evaluate(new Served(Set.of(80), Map.of()))).isEqualTo(Finding.WORKS);
    assertThat(expected.evaluate(new Served(Set.of(), Map.of())).problem()).isEqualTo("listens on no port");
  }

  @Test
  void timeoutIsNeitherSuccessNorFault() {
    Finding silent = expectation(OLD, routed("a.test:80"), Tolerance.NONE).evaluate(new Served(Set.of(80), Map.of()));

    assertThat(silent.isFault()).isFalse();
    assertThat(silent.problem()).isEqualTo("does not respond to a.test");
  }
}
