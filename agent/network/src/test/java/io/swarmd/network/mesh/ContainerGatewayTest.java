package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.address;
import static io.swarmd.network.mesh.Samples.networks;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Containers that a Docker Engine connected by IPv4 only. */
@Tag("longer")
class ContainerGatewayTest extends MeshMachines {

  private static final OutsideLink BY_ENGINE = new OutsideLink("docker_gwbridge", List.of(address("172.18.0.3")));

  /** Creates a container as Engines do. Its program answers clients. */
  private LocalTask createContainer(Machine machine, String id, int published) throws IOException {
    NetworkNamespace namespace = lan.task(id);
    open.add(namespace);
    namespace.set("ipv6/conf/all/disable_ipv6", "1");
    namespace.set("ipv6/conf/default/disable_ipv6", "1");
    ServerSocketChannel server = namespace.listen(new InetSocketAddress("::", 80));
    open.add(server);
    Thread.ofVirtual().start(() -> greet(server, id));
    LocalTask task = Samples.task(id, true, PublishMode.INGRESS, published);
    LocalTask reached =
        new LocalTask(task.task(), machine.gateway().complete(namespace, task.task(), BY_ENGINE), true);
    machine.tasks().add(reached);
    return reached;
  }

  private static IpAddress ipv6(LocalTask task) {
    assertThat(task.outside().gateway()).isEqualTo("docker_gwbridge");
    assertThat(task.outside().addresses()).hasSize(2).startsWith(address("172.18.0.3"));
    return task.outside().addresses().getLast();
  }

  @Test
  void everyNodeAnswersByIpv6AndTheContainerSeesTheClient() throws IOException {
    Machine first = node(1);
    Machine second = node(2);
    createContainer(second, "t1", 8080);
    ClusterNetworks state = networks(2, Map.of(2, 1));
    first.apply(state);
    second.apply(state);

    assertThat(call(client, "2001:db8::1", 8080)).isEqualTo("t1 " + hostAddress("2001:db8::100"));
    assertThat(call(client, "2001:db8::2", 8080)).isEqualTo("t1 " + hostAddress("2001:db8::100"));
    assertThat(call(lan.task("t1"), "2001:db8::2", 8080)).as("called by itself").startsWith("t1 ");
  }

  @Test
  void containersStayIsolated() throws IOException {
    Machine machine = node(1);
    IpAddress one = ipv6(createContainer(machine, "t1", 8080));
    IpAddress other = ipv6(createContainer(machine, "t2", 8081));
    machine.apply(networks(1, Map.of(1, 1)));
    ServerSocketChannel world = client.listen(new InetSocketAddress("::", 7070));
    open.add(world);
    Thread.ofVirtual().start(() -> greet(world, "world"));

    assertThat(one).isNotEqualTo(other);
    assertThat(call(lan.task("t1"), other.toString(), 80)).doesNotContain("t2");
    assertThat(call(lan.task("t1"), "2001:db8::100", 7070)).doesNotContain("world");
    client.change(List.of(), List.of(Lan.defaultRoute("2001:db8::1")));
    assertThat(call(client, other.toString(), 80)).as("past the published port").doesNotContain("t2");
    assertThat(call(client, "2001:db8::1", 8081)).startsWith("t2 ");
  }

  @Test
  void itIsAddedOnceForEachStartAndEndsWithTheContainer() throws Exception {
    Machine machine = node(1);
    LocalTask task = createContainer(machine, "t1", 8080);
    try (NetworkNamespace again = lan.task("t1")) {
      assertThat(machine.gateway().complete(again, task.task(), BY_ENGINE)).isEqualTo(task.outside());
    }

    for (AutoCloseable held : open) {
      held.close();
    }
    lan.end("t1");

    await().untilAsserted(() -> assertThat(machine.kernel().own().links()).extracting(Link::name)
        .noneMatch(name -> name.startsWith(ContainerGateway.PORT_PREFIX)));
    assertThat(ipv6(createContainer(machine, "t1", 8080))).isEqualTo(ipv6(task));
  }

  @Test
  void otherContainersAreUnchanged() {
    Machine machine = node(1);
    NetworkNamespace container = lan.task("t1");
    LocalTask published = Samples.task("t1", true, PublishMode.INGRESS, 8080);
    OutsideLink both = new OutsideLink("br-1", List.of(address("172.19.0.2"), address("fd00:1::2")));

    assertThat(machine.gateway().complete(container, published.task(), OutsideLink.NONE)).isEqualTo(OutsideLink.NONE);
    assertThat(machine.gateway().complete(container, published.task(), both)).isEqualTo(both);
    assertThat(machine.gateway().complete(container, published.task().toBuilder().clearEndpoint().build(), BY_ENGINE))
        .isEqualTo(BY_ENGINE);
    assertThat(container.links()).noneMatch(link -> link.name().equals(GatewayBridge.INSIDE));
  }

  @Test
  void recreatesLinkAfterEngineDisablesIpv6() throws IOException {
    Machine machine = node(1);
    LocalTask task = createContainer(machine, "t1", 8080);
    NetworkNamespace container = lan.task("t1");
    container.set("ipv6/conf/all/disable_ipv6", "1");

    machine.tasks().set(0, new LocalTask(
        task.task(), machine.gateway().complete(container, task.task(), BY_ENGINE), true));
    machine.apply(networks(1, Map.of(1, 1)));

    assertThat(call(client, "2001:db8::1", 8080)).isEqualTo("t1 " + hostAddress("2001:db8::100"));
  }
}
