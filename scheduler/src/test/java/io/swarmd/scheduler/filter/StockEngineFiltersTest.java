package io.swarmd.scheduler.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.release.Release;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Filters that exclude Docker Engines without swarmd, and older releases. */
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
  void addressBoundPortsRequireNodeSupport() {
    Task.Builder task = Task.newBuilder();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.host-ip", "127.0.0.1");
    assertThat(filter(NodeRules.HOST_ADDRESSES, task.build())).as("without ports").isEmpty();
    task.getEndpointBuilder().getSpecBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8080));

    Filter filter = filter(NodeRules.HOST_ADDRESSES, task.build()).orElseThrow();
    assertThat(filter.passes(host(true))).isTrue();
    assertThat(filter.passes(host(false))).isFalse();
    assertThat(filter.asksFor() + ": " + filter.explain(2)).isEqualTo("swarmd for label swarmd.host-ip: no swarmd on 2 nodes");
    assertThat(filter(NodeRules.HOST_ADDRESSES, task.clearServiceAnnotations().build())).isEmpty();
  }

  @Test
  void packedDirectoriesRequireNodeSupport() {
    Task.Builder task = Task.newBuilder();
    assertThat(filter(NodeRules.DIRECTORIES, task.build())).isEmpty();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.unpack", "/conf");
    Filter filter = filter(NodeRules.DIRECTORIES, task.build()).orElseThrow();

    assertThat(filter.passes(host(true))).isTrue();
    assertThat(filter.passes(host(false))).isFalse();
    assertThat(filter(NodeRules.RELEASE, task.build())).as("an earlier swarmd would mount the packed data").isPresent();
  }

  @Test
  void secretsAsVariablesKeepOffEnginesAndOlderNodes() {
    Task.Builder task = Task.newBuilder();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.secret-env", "A=a");
    Filter filter = filter(NodeRules.SECRET_VARIABLES, task.build()).orElseThrow();

    assertThat(filter.passes(host(true))).isTrue();
    assertThat(filter.passes(host(false))).isFalse();
    assertThat(filter(NodeRules.RELEASE, task.build())).isPresent();
  }

  @Test
  void blueGreenTasksRequireNodeSupport() {
    Task.Builder task = Task.newBuilder();
    assertThat(filter(NodeRules.BLUE_GREEN, task.build())).isEmpty();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.update", "blue-green");
    Filter filter = filter(NodeRules.BLUE_GREEN, task.build()).orElseThrow();

    assertThat(filter.passes(host(true))).isTrue();
    assertThat(filter.passes(host(false))).isFalse();
    assertThat(filter.asksFor() + ": " + filter.explain(2)).isEqualTo("swarmd for blue-green updates: no swarmd on 2 nodes");
  }

  @Test
  void noTaskGoesToANodeThatIsMoreThanOneReleaseBehind() {
    Node.Builder node = Node.newBuilder().setId("n");
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    node.getDescriptionBuilder().setCanManage(true).setRelease(Release.PREVIOUS.number() - 1);
    Hosts hosts = new Hosts();
    hosts.describe(node.build());
    Host old = hosts.all().iterator().next();
    Filters filters = Filters.of(Task.getDefaultInstance());
    assertThat(filters.noSuitableNode(Map.of(filters.reason(filters.firstFailed(old), old), 1)))
        .isEqualTo("no suitable node (swarmd too old on 1 node)");

    node.getDescriptionBuilder().setRelease(Release.PREVIOUS.number());
    hosts.describe(node.build());
    assertThat(filters.firstFailed(hosts.all().iterator().next())).isNegative();
  }

  @Test
  void nodeOnlyImageIsNotPulledFromRegistry() {
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage("myapp:1@sha256:built");
    assertThat(filter(NodeRules.BUILT_IMAGE, task.build())).isEmpty();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.built-image", "myapp:1@sha256:built");

    Filter filter = filter(NodeRules.BUILT_IMAGE, task.build()).orElseThrow();
    assertThat(filter.passes(host(true))).isTrue();
    assertThat(filter.passes(host(false))).isFalse();
    assertThat(filter.asksFor() + ": " + filter.explain(1))
        .isEqualTo("swarmd for image myapp:1, which no registry has: no swarmd on 1 node");
    task.getSpecBuilder().getContainerBuilder().setImage("nginx:1");
    assertThat(filter(NodeRules.BUILT_IMAGE, task.build())).as("a label that outlived its image").isEmpty();
  }

  private static Optional<Filter> filter(NodeRules rule, Task task) {
    return rule.of(task, Optional.empty()).map(Filters.OfNode::new);
  }
}
