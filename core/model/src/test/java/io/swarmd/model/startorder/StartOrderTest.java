package io.swarmd.model.startorder;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder.Condition;
import io.swarmd.model.startorder.StartOrder.Dependency;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartOrderTest {

  private static Annotations service(String name, String dependsOn) {
    return Annotations.newBuilder().setName(name).putLabels(StartOrder.LABEL, dependsOn).build();
  }

  @Test
  void aLabelNamesServicesAndConditions() {
    List<Dependency> dependencies = StartOrder.of(service("web",
        "db:service_healthy:restart, cache, init:service_completed_successfully,metrics:optional:service_started"));
    assertThat(dependencies).containsExactly(
        new Dependency("db", Condition.SERVICE_HEALTHY, true, true),
        new Dependency("cache", Condition.SERVICE_STARTED, false, true),
        new Dependency("init", Condition.SERVICE_COMPLETED_SUCCESSFULLY, false, true),
        new Dependency("metrics", Condition.SERVICE_STARTED, false, false));
    assertThat(StartOrder.of(service("web", StartOrder.text(dependencies)))).isEqualTo(dependencies);
    assertThat(StartOrder.of(service("web", "restart:restart")))
        .containsExactly(new Dependency("restart", Condition.SERVICE_STARTED, true, true));
    assertThat(StartOrder.of(Annotations.getDefaultInstance())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "db:healthy | 'healthy' of db is not one of service_started, service_healthy, service_completed_successfully, restart or "
          + "optional",
      "db,,cache | '' names no service: write db or db:service_healthy",
      "db=healthy | 'db=healthy' names no service: write db or db:service_healthy",
      "db,db:restart | service db is named twice",
      "db:service_healthy:service_started | service db has more than one condition"})
  void aWrongValueIsExplained(String value, String fault) {
    assertThat(StartOrder.validate(service("web", value))).contains("label swarmd.depends-on: " + fault);
    assertThat(StartOrder.of(service("web", value))).isEmpty();
  }

  @Test
  void anEmptyValueNamesNothing() {
    assertThat(StartOrder.validate(service("web", " "))).isEmpty();
    assertThat(StartOrder.of(service("web", " "))).isEmpty();
  }

  @Test
  void keysAreThoseOfTheSameStack() {
    Dependency db = new Dependency("db", Condition.SERVICE_STARTED, false, true);
    assertThat(db.name(Annotations.getDefaultInstance())).isEqualTo("db");
    assertThat(db.name(Annotations.newBuilder().putLabels(Stack.LABEL, "shop").build())).isEqualTo("shop_db");
  }

  @Test
  void detectsCycleFromClosingService() {
    Map<String, Annotations> services = Map.of("b", service("b", "x,c"), "c", service("c", "A"), "x", service("x", "c"),
        "loop", service("loop", "end"), "end", service("end", "loop"));
    assertThat(StartOrder.findCycle(service("a", "b"), name -> Optional.ofNullable(services.get(name))))
        .contains(List.of("a", "b", "x", "c", "A"));
    assertThat(StartOrder.findCycle(service("a", "loop,gone"), name -> Optional.ofNullable(services.get(name)))).isEmpty();
    assertThat(StartOrder.findCycle(service("a", "a"), name -> Optional.empty())).contains(List.of("a", "a"));
  }
}
