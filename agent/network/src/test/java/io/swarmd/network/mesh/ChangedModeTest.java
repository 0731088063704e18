package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.networks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Task;
import io.swarmd.network.LocalTask;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service whose port changes between ingress and host mode, while tasks of both modes run. */
@Tag("longer")
class ChangedModeTest extends MeshMachines {

  /** Managers announce the port as long as a task on any node serves it. */
  private static final ClusterNetworks BEFORE = networks(2, Map.of(1, 1, 2, 1));

  private Machine first;
  private Machine second;

  @BeforeEach
  void plugNodesIn() {
    first = node(1);
    second = node(2);
  }

  private void deploy(PublishMode mode) throws IOException {
    start(first, "old1", mode, 8080);
    start(second, "old2", mode, 8080);
  }

  private void apply(ClusterNetworks state) {
    first.apply(state);
    second.apply(state);
  }

  private void end(Machine machine, String id) {
    machine.tasks().removeIf(task -> task.task().getId().equals(id));
    machine.mesh().close(id);
    lan.end(id);
  }

  @Test
  void newTaskGetsPortWhileOldTasksServeOtherNodes() throws IOException {
    deploy(PublishMode.INGRESS);
    apply(BEFORE);
    LocalTask next = start(first, "new1", PublishMode.HOST, 8080);

    assertThat(first.mesh().open(next.task(), next.outside()).getPorts(0).getPublishedPort()).isEqualTo(8080);
    apply(BEFORE);

    assertThat(call(client, "192.0.2.1", 8080)).startsWith("new1 ");
    assertThat(call(client, "2001:db8::1", 8080)).startsWith("new1 ");
    for (int call = 0; call < 10; call++) {
      assertThat(call(client, "192.0.2.2", 8080)).startsWith("old");
    }

    end(first, "old1");
    end(second, "old2");
    apply(networks(2, Map.of()));
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("new1 ");
    assertThat(call(client, "192.0.2.2", 8080)).isEqualTo("Connection refused");
  }

  @Test
  void switchToIngressTakesEffectAfterOldTaskStops() throws IOException {
    deploy(PublishMode.HOST);
    for (Machine machine : List.of(first, second)) {
      LocalTask old = machine.tasks().getFirst();
      machine.mesh().open(old.task(), old.outside());
    }
    start(first, "new1", PublishMode.INGRESS, 8080);
    apply(networks(2, Map.of(1, 1)));
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("old1 ");
    assertThat(call(client, "192.0.2.2", 8080)).startsWith("old2 ");

    end(first, "old1");
    end(second, "old2");
    apply(networks(2, Map.of(1, 1)));
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("new1 ");
    assertThat(call(client, "192.0.2.2", 8080)).startsWith("new1 ");
  }

  @Test
  void stillRejectsAnotherService() throws IOException {
    deploy(PublishMode.INGRESS);
    apply(BEFORE);
    LocalTask next = start(first, "other", PublishMode.HOST, 8080);
    Task other = next.task().toBuilder().setServiceId("another").build();

    assertThatThrownBy(() -> first.mesh().open(other, next.outside()))
        .hasMessage("port 8080/tcp is already in use on this node");
  }

  /** A Docker Engine binds the port itself, and redirects clients to the container with its own rules. */
  @Test
  void theEngineOfAContainerFindsThePortFree() throws IOException {
    deploy(PublishMode.INGRESS);
    apply(BEFORE);
    LocalTask container = Samples.task("new1", true, PublishMode.HOST, 8080);

    first.mesh().freePortsFor(container.task());
    ServerSocketChannel engine = first.kernel().own().listen(new InetSocketAddress("::", 8080));
    open.add(engine);
    Thread.ofVirtual().start(() -> greet(engine, "container"));
    first.tasks().add(container);
    apply(BEFORE);

    assertThat(call(client, "192.0.2.1", 8080)).startsWith("container ");
    assertThat(call(client, "2001:db8::1", 8080)).startsWith("container ");
    for (int call = 0; call < 10; call++) {
      assertThat(call(client, "192.0.2.2", 8080)).startsWith("old");
    }

    engine.close();
    end(first, "new1");
    apply(BEFORE);
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("old");
  }
}
