package io.swarmd.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.route.Route;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.state.StoreState;
import io.swarmd.testtools.Allocation;
import java.time.Instant;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of routes follows their number. */
class RouteCostTest {

  private static String label(int routes, IntFunction<String> name) {
    return IntStream.range(0, routes).mapToObj(number -> name.apply(number) + " plain").collect(Collectors.joining(","));
  }

  private static Service service(String name, String label) {
    Service.Builder service = Service.newBuilder().setId(name);
    service.getSpecVersionBuilder().setIndex(1);
    service.getSpecBuilder().getAnnotationsBuilder().setName(name).putLabels(Route.LABEL, label);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("web:1");
    service.getSpecBuilder().getTaskBuilder().addNetworksBuilder().setTarget("front");
    return service.build();
  }

  private static StoreState swarm() {
    Network.Builder front = Network.newBuilder().setId("front");
    front.getDriverStateBuilder().setName("overlay");
    return StoreState.of(front.build(), Node.newBuilder().setId("node").build());
  }

  private static long costOfListing(StoreState state) {
    return Allocation.bytesOf(() -> assertThat(new RouteHealth(state, Instant.EPOCH).routes()).hasSize(100)
        .allMatch(route -> route.getTasks() == 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"web:1", "web:2"})
  void aTaskOfAnEarlierVersionAddsLittleToAListing(String image) {
    Service first = service("web", label(100, number -> number + ".a.test"));
    Task.Builder task = Task.newBuilder().setId("task").setServiceId("web").setNodeId("node").setDesiredState(TaskState.RUNNING)
        .setSpecVersion(first.getSpecVersion()).setSpec(first.getSpec().getTask())
        .setServiceAnnotations(first.getSpec().getAnnotations());
    task.getStatusBuilder().setState(TaskState.RUNNING);
    Service.Builder second = service("web", label(100, number -> number + ".b.test")).toBuilder().setPreviousSpec(first.getSpec())
        .setPreviousSpecVersion(first.getSpecVersion());
    second.getSpecVersionBuilder().setIndex(2);
    second.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image);

    assertThat(costOfListing(swarm().with(second.build(), task.build())))
        .isLessThan(2 * costOfListing(swarm().with(first, task.build())));
  }

  @Test
  void aRouteCostsTheSameInALongLabel() {
    String few = label(10, number -> number + ".a.test");
    String many = label(100, number -> number + ".a.test");
    assertThat(Allocation.bytesOf(() -> Route.parseAll(many))).isLessThan(12 * Allocation.bytesOf(() -> Route.parseAll(few)));
  }

  @Test
  void pathsOfOneHostCostNoMoreThanHosts() {
    assertThat(costOfTable(number -> "a.test/" + number)).isLessThan(2 * costOfTable(number -> number + ".test/a"));
  }

  private static long costOfTable(IntFunction<String> name) {
    Service[] services = IntStream.range(0, 10)
        .mapToObj(owner -> service("web" + owner, label(100, number -> name.apply(100 * owner + number))))
        .toArray(Service[]::new);
    StoreState state = swarm().with(services);
    return Allocation.bytesOf(() -> assertThat(RouteTable.of(state).served()).hasSize(1000));
  }
}
