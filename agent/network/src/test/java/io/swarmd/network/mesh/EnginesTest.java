package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.address;
import static io.swarmd.network.mesh.Samples.networks;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Published ports between a node that runs swarmd and Docker Engines, whose packets follow docs/reference/gossip.md, 6. */
@Tag("longer")
class EnginesTest extends MeshMachines {

  private static final int ENGINE = 77;

  /** Node 2 is an Engine. To save a machine, its task has the address of the Engine's own load balancer. */
  private static ClusterNetworks withEngine(Map<Integer, Integer> tasksOfNode) {
    NetworksMessage.Builder message = NetworksMessage.newBuilder().addChanges(NetworkChange.newBuilder().setNode(
        Samples.node(2, true).toBuilder().clearIngressAddresses().addIngressAddresses("10.0.0.77/24").setEngine(true)));
    if (tasksOfNode.containsKey(2)) {
      message.addChangesBuilder().setEndpoint(NetworkEndpoint.newBuilder().setTaskId("t2").setNodeId("n2")
          .setNetworkId("ingress").addAddresses("10.0.0.77/24").setServing(true)
          .addIngressPorts(IngressPort.newBuilder().setPublishedPort(8080).setTargetPort(80)));
    }
    return networks(2, tasksOfNode).after(message.build());
  }

  private static Neighbour neighbour(String link, String address, String known) {
    return new Neighbour(link, address(address), MacAddress.of(address(known)));
  }

  @Test
  @Tag("gossip-33")
  void anEngineCallsATaskHereByItsAddressInTheIngressNetwork() throws IOException {
    Machine node = node(1);
    NetworkNamespace engine = lan.engine(ENGINE, 1);
    start(node, "t1", PublishMode.INGRESS, 8080);
    node.apply(withEngine(Map.of(1, 1)));
    engine.change(List.of(), List.of(neighbour("eth0", "10.0.0.200", "10.0.0.200")));

    assertThat(call(engine, "10.0.0.200", 8080)).isEqualTo("t1 198.19.0.77");
  }

  @Test
  @Tag("gossip-33")
  void aTaskOnAnEngineIsCalledAtThePublishedPortByTheNodeItself() throws IOException {
    Machine node = node(1);
    NetworkNamespace engine = lan.engine(ENGINE, 1);
    node.apply(withEngine(Map.of(2, 1)));
    engine.change(List.of(), List.of(neighbour("eth0", "10.0.0.1", "10.0.0.1")));
    // The VXLAN interface of a real ingress network answers such neighbour requests.
    node.kernel().own().change(List.of(), List.of(neighbour(Mesh.INGRESS_LINK, "198.19.0.77", "10.0.0.77")));
    ServerSocketChannel server = engine.listen(new InetSocketAddress("0.0.0.0", 8080));
    open.add(server);
    Thread.ofVirtual().start(() -> greet(server, "t2"));

    assertThat(call(client, "192.0.2.1", 8080)).isEqualTo("t2 10.0.0.1");
    assertThat(call(node.kernel().own(), "192.0.2.1", 8080)).isEqualTo("t2 10.0.0.1");
  }
}
