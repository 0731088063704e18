package io.swarmd.network;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.Namespaces;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Two machines, simulated by network namespaces of the real kernel, with tasks in a common network. */
@Timeout(TEST_SECONDS)
abstract class OverlayMachines {

  static final String VIRTUAL = "10.0.7.100";

  final List<AutoCloseable> open = new ArrayList<>();
  final Map<Integer, NodeNetworks> nodes = new HashMap<>();
  final Map<Integer, Kernel> kernels = new HashMap<>();
  final Map<Integer, Integer> places = new HashMap<>();
  /** Nodes that managers report as down. */
  final Set<Integer> lost = new HashSet<>();
  final Recorder recorder = new Recorder();
  Machines machines;

  @BeforeEach
  void start() {
    Namespaces.needNftables();
    machines = new Machines();
    for (int number = 1; number <= 2; number++) {
      kernels.put(number, machines.plugIn(number));
      nodes.put(number, machines.start(number, kernels.get(number), recorder));
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : open) {
      resource.close();
    }
    nodes.values().forEach(NodeNetworks::close);
    if (machines != null) {
      machines.close();
    }
  }

  static Task task(int host) {
    return Task.newBuilder().setId("task" + host).setServiceId("web").addNetworks(
        NetworkAttachment.newBuilder().setNetwork(Cluster.network(7)).addAllAddresses(Cluster.addresses(7, host))).build();
  }

  /** Starts a task on a node. The task answers with the last number of its address. */
  NetworkNamespace run(int node, int host) {
    NetworkNamespace namespace = kernels.get(node).open(nodes.get(node).open(task(host)).namespace());
    open.add(new Greeter(Integer.toString(host), namespace));
    open.add(namespace);
    places.put(host, node);
    return namespace;
  }

  /**
   * Sends the network state to all nodes.
   *
   * @param serving the tasks that take new connections
   */
  void update(Integer... serving) {
    Cluster cluster = new Cluster().with(Cluster.network(7)).service(7, "web", 100);
    kernels.keySet().forEach(node -> cluster.node(machines.id(node), Machines.address(node).toString(), !lost.contains(node)));
    places.forEach((host, node) -> cluster.task(7, "web", machines.id(node), host, List.of(serving).contains(host)));
    nodes.values().forEach(node -> node.update(cluster.message()));
    // From then on, names resolve to virtual IPs. Earlier connections to a virtual IP would hang.
    await().untilAsserted(() -> places.keySet().forEach(host -> assertThat(recorder.calls()).contains("ready task" + host)));
  }

  static void awaitResponse(NetworkNamespace from, String address, String expected) {
    await().ignoreExceptions().untilAsserted(() -> assertThat(Greeter.query(from, address)).isEqualTo(expected));
  }
}
