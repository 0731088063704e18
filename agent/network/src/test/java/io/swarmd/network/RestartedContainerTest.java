package io.swarmd.network;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A daemon in a container gets a new network namespace at each start, while the namespaces it created may remain. */
@Tag("longer")
class RestartedContainerTest extends OverlayMachines {

  /** Returns the node as its managers see it, with an address in the ingress network. */
  private Node node(int number) {
    Network.Builder ingress = Cluster.network(8).toBuilder();
    ingress.getSpecBuilder().setIngress(true);
    Node.Builder node = Node.newBuilder().setId(machines.id(number));
    node.addAttachmentsBuilder().setNetwork(ingress).addAllAddresses(Cluster.addresses(8, number));
    return node.build();
  }

  private static void awaitIngress(Kernel machine) {
    await().untilAsserted(() ->
        assertThat(machine.own().links()).extracting(Link::name).contains(KernelNames.INGRESS));
  }

  /** @param stays whether a process is left in the former namespace, such as a task of a killed daemon */
  @ParameterizedTest(name = "the former network stays: {0}")
  @ValueSource(booleans = {true, false})
  void recreatesLinksToFormerNamespace(boolean stays) throws Exception {
    nodes.get(1).configure(node(1));
    awaitIngress(kernels.get(1));
    run(1, 5);
    NetworkNamespace far = run(2, 6);
    update(5, 6);
    awaitResponse(far, "10.0.7.5", "5");

    nodes.get(1).close();
    if (!stays) {
      kernels.get(1).own().close();
    }
    kernels.put(1, machines.replace(1));
    nodes.put(1, machines.start(1, kernels.get(1), recorder));
    nodes.get(1).configure(node(1));
    awaitIngress(kernels.get(1));
    run(1, 7);
    update(6, 7);

    awaitResponse(far, "10.0.7.7", "7");
    nodes.get(1).open(task(5));
    awaitResponse(far, "10.0.7.5", "5");
  }

  /** The kernel removes a namespace in steps: first the interfaces to other nodes, then those in the overlay networks. */
  @Test
  void aFormerNetworkThatIsAboutToEndIsNotJoined() {
    nodes.get(1).configure(node(1));
    awaitIngress(kernels.get(1));
    nodes.get(1).close();
    String overlay = kernels.get(1).names("swarmd-" + machines.id(1).substring(0, 8) + "-n-").iterator().next();
    try (NetworkNamespace inside = kernels.get(1).create(overlay)) {
      inside.change(List.of(new Link("vx0", 0, Optional.empty(), Optional.empty())), List.of());
    }

    kernels.put(1, machines.replace(1));
    nodes.put(1, machines.start(1, kernels.get(1), recorder));
    nodes.get(1).configure(node(1));

    awaitIngress(kernels.get(1));
  }
}
