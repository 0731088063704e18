package io.swarmd.scheduler.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerFilterTest {

  private static Host host(String executor) {
    Node.Builder node = Node.newBuilder().setId("n");
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, executor);
    Hosts hosts = new Hosts();
    hosts.describe(node.build());
    return hosts.all().iterator().next();
  }

  private static Task task(String image, boolean terminal) {
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage(image).setTty(terminal);
    return task.build();
  }

  @ParameterizedTest
  @CsvSource({"nginx, false, image nginx", "host, true, a terminal"})
  void containersRequireAnEngine(String image, boolean terminal, String need) {
    Filter filter = filter(NodeRules.CONTAINER, task(image, terminal)).orElseThrow();
    assertThat(filter.passes(host("docker"))).isTrue();
    assertThat(filter.passes(host("process"))).isFalse();
    assertThat(filter.asksFor()).isEqualTo("Docker Engine for " + need);
    assertThat(filter.explain(2)).isEqualTo("no Docker Engine on 2 nodes");
  }

  @Test
  void processesRunOnAnyNode() {
    assertThat(filter(NodeRules.CONTAINER, task("host", false))).isEmpty();
    assertThat(filter(NodeRules.CONTAINER, task("host:latest", false))).isEmpty();
  }

  private static Optional<Filter> filter(NodeRules rule, Task task) {
    return rule.of(task, Optional.empty()).map(Filters.OfNode::new);
  }
}
