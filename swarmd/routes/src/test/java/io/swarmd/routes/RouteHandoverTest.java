package io.swarmd.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Network;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ReleasedService;
import io.swarmd.controlapi.ControlFixture;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import io.swarmd.store.route.RouteHandover;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.state.StoreState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The states between the calls of a stack deploy. */
class RouteHandoverTest {

  private final ControlFixture control = new ControlFixture();

  @BeforeEach
  void swarmHasANetwork() {
    control.ingress();
    Network.Builder front = Network.newBuilder().setId("front");
    front.getSpecBuilder().getAnnotationsBuilder().setName("front");
    front.getDriverStateBuilder().setName("overlay");
    control.store.commit(front.build());
  }

  @AfterEach
  void close() {
    control.close();
  }

  private Service deploy(String name, String routes) {
    control.environment.runFor(Duration.ofMillis(1));
    ServiceSpec.Builder spec = ControlFixture.spec(name);
    spec.getAnnotationsBuilder().putLabels(Route.LABEL, routes).putLabels(Stack.LABEL, name.substring(0, name.indexOf('_')));
    spec.getTaskBuilder().addNetworksBuilder().setTarget("front");
    return view().byName(Table.SERVICE, name).stream().findFirst()
        .map(old -> control.call(stub -> stub.updateService(UpdateServiceRequest.newBuilder().setServiceId(old.getId())
            .setServiceVersion(old.getMeta().getVersion()).setSpec(spec).build())).getService())
        .orElseGet(() -> control.create(spec));
  }

  private StoreView view() {
    return control.store.store().view();
  }

  private List<String> served() {
    return RouteTable.of(view()).served().stream()
        .map(entry -> entry.route().name() + " " + entry.service().getSpec().getAnnotations().getName()).sorted().toList();
  }

  private boolean isHeldAfter(int seconds) {
    return RouteHandover.released(view()).stream().anyMatch(release ->
        RouteHandover.isHeld(release, RouteTable.of(view()), control.environment.now().plusSeconds(seconds)));
  }

  @Test
  void onlyTheSameStackMayClaimARouteInUse() {
    deploy("shop_web", "a.test");
    assertThatThrownBy(() -> deploy("blog_web", "a.test")).hasMessageContaining("has a.test already");
    Service front = deploy("shop_front", "a.test");
    assertThat(served()).containsExactly("a.test shop_web");
    assertThat(RouteHealth.advice(front, view())).singleElement().asString().contains("shop_front gets no requests for a.test");
    deploy("shop_web", "");
    assertThat(served()).containsExactly("a.test shop_front");
  }

  @Test
  void hostStaysRestrictedBetweenRemovalAndSuccessor() {
    Service web = deploy("shop_web", "a.test allow=192.0.2.0/24");
    deploy("shop_docs", "a.test/docs");
    control.call(stub -> stub.removeService(RemoveServiceRequest.newBuilder().setServiceId(web.getId()).build()));
    assertThat(RouteTable.of(view()).hosts().get("a.test").access().getAllowedList()).containsExactly("192.0.2.0/24");
    assertThat(isHeldAfter(5)).isTrue();
    assertThat(isHeldAfter(10)).isFalse();
    deploy("blog_web", "a.test");
    assertThat(served()).containsExactly("a.test blog_web", "a.test/docs shop_docs");
  }

  @ParameterizedTest
  @CsvSource({"a, b", "b, a"})
  void interruptedSwapKeepsBothRoutes(String first, String second) {
    deploy("shop_a", "a.test");
    deploy("shop_b", "b.test");
    deploy("shop_" + first, second + ".test");
    assertThat(served()).hasSize(2);
    assertThat(isHeldAfter(3600)).isTrue();
    deploy("shop_" + second, first + ".test");
    assertThat(served()).containsExactly("a.test shop_b", "b.test shop_a");
    assertThat(isHeldAfter(10)).isFalse();
  }

  @Test
  void aHandoverThatIsTooLargeIsReported() {
    Service.Builder web = deploy("shop_web", "a.test").toBuilder();
    web.getSpecBuilder().getAnnotationsBuilder().putLabels("notes", "x".repeat(256 << 10));
    control.store.commit(web.build());

    assertThat(control.call(stub -> stub.removeService(RemoveServiceRequest.newBuilder().setServiceId(web.getId()).build()))
        .getWarningsList()).singleElement().asString().contains("shop_web gives up end at once");
    assertThat(served()).isEmpty();
  }

  @Test
  void aHandoverEndsEvenIfAnotherBeginsMeanwhile() {
    deploy("shop_web", "a.test");
    deploy("shop_web", "");
    Instant later = control.environment.now().plusSeconds(10);
    LoopOnState leader = new LoopOnState(new ProxyService(new Random(1)), (StoreState) view(), later).start();
    ReleasedService first = RouteHandover.released(view()).getFirst();
    ReleasedService second = first.toBuilder().setServiceId("other").setReleasedAt(WireTime.timestamp(later)).build();

    leader.put(Table.SECRET, RouteHandover.toRecord(List.of(second, first), leader.state())).writeNext();
    assertThat(RouteHandover.released(leader.state())).containsExactly(second);

    leader.settle().pass(Duration.ofSeconds(10)).settle();
    assertThat(leader.state().get(Table.SECRET, ProxySecrets.RELEASED)).isEmpty();
  }
}
