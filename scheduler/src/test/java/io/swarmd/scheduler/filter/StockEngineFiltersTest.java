package io.swarmd.scheduler.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.scheduler.filter.Filters.BuiltImageFilter;
import io.swarmd.scheduler.filter.Filters.HostAddressFilter;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import org.junit.jupiter.api.Test;

/** What keeps tasks off Docker Engines without swarmd. */
class StockEngineFiltersTest {

  private static Host host(boolean swarmd) {
    Node.Builder node = Node.newBuilder().setId("n");
    if (swarmd) {
      node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker");
    }
    Hosts hosts = new Hosts();
    hosts.describe(node.build());
    return hosts.all().iterator().next();
  }

  @Test
  void portsOfOneAddressGoWhereTheyAreNotOpenedToAll() {
    Task.Builder task = Task.newBuilder();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.host-ip", "127.0.0.1");
    assertThat(HostAddressFilter.of(task.build())).as("without ports").isEmpty();
    task.getEndpointBuilder().getSpecBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8080));

    HostAddressFilter filter = HostAddressFilter.of(task.build()).orElseThrow();
    assertThat(filter.passes(host(true))).isTrue();
    assertThat(filter.passes(host(false))).isFalse();
    assertThat(filter.asksFor() + ": " + filter.explain(2)).isEqualTo("swarmd for label swarmd.host-ip: no swarmd on 2 nodes");
    assertThat(HostAddressFilter.of(task.clearServiceAnnotations().build())).isEmpty();
  }

  @Test
  void blueGreenTasksGoWhereTheyCanRunWithoutTraffic() {
    Task.Builder task = Task.newBuilder();
    assertThat(BlueGreenFilter.of(task.build())).isEmpty();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.update", "blue-green");
    BlueGreenFilter filter = BlueGreenFilter.of(task.build()).orElseThrow();

    assertThat(filter.passes(host(true))).isTrue();
    assertThat(filter.passes(host(false))).isFalse();
    assertThat(filter.asksFor() + ": " + filter.explain(2)).isEqualTo("swarmd for blue-green updates: no swarmd on 2 nodes");
  }

  @Test
  void anImageThatOnlyNodesHaveIsNotAskedOfARegistry() {
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage("myapp:1@sha256:built");
    assertThat(BuiltImageFilter.of(task.build())).isEmpty();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.built-image", "myapp:1@sha256:built");

    BuiltImageFilter filter = BuiltImageFilter.of(task.build()).orElseThrow();
    assertThat(filter.passes(host(true))).isTrue();
    assertThat(filter.passes(host(false))).isFalse();
    assertThat(filter.asksFor() + ": " + filter.explain(1))
        .isEqualTo("swarmd for image myapp:1, which no registry has: no swarmd on 1 node");
    task.getSpecBuilder().getContainerBuilder().setImage("nginx:1");
    assertThat(BuiltImageFilter.of(task.build())).as("a label that outlived its image").isEmpty();
  }
}
