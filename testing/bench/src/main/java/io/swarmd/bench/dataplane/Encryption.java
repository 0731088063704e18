package io.swarmd.bench.dataplane;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.bench.measure.Median;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.tunnel.TunnelSettings;
import io.swarmd.network.tunnel.WireGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Compares a TCP stream between two machines in an encrypted network with one in a network that is not encrypted. */
final class Encryption {

  private static final Network CLEAR = network("clear", 1);
  private static final Network ENCRYPTED = network("safe", 2);
  private static final double MEGABIT_BYTES = 125e3;

  private Encryption() {}

  private static Network network(String id, int number) {
    Network.Builder network = Network.newBuilder().setId(id);
    network.getSpecBuilder().getAnnotationsBuilder().setName(id);
    network.getDriverStateBuilder().setName("overlay")
        .putOptions("com.docker.network.driver.overlay.vxlanid_list", Integer.toString(4200 + number));
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.65." + number + ".0/24").setGateway("10.65." + number + ".1");
    if (id.equals("safe")) {
      network.getDriverStateBuilder().putOptions("encrypted", "").putOptions(NetworkTraits.ENCRYPTION, NetworkTraits.WIREGUARD);
    }
    return network.build();
  }

  private static String address(Network network, int machine) {
    return network.getIpam().getConfigs(0).getGateway().replaceAll("\\d+$", Integer.toString(10 + machine));
  }

  private static Task task(int machine) {
    Task.Builder task = Task.newBuilder().setId("task" + machine);
    List.of(CLEAR, ENCRYPTED).forEach(network -> task.addNetworksBuilder().setNetwork(network)
        .addAddresses(address(network, machine) + "/24"));
    return task.build();
  }

  /**
   * Measures two new machines.
   *
   * @param pairs how often
   * @param millis how long each stream takes
   */
  static Row measure(Kernel kernel, WireGuard wireGuard, int pairs, int millis) throws IOException {
    try (Machine near = start(3, kernel, wireGuard); Machine far = start(4, kernel, wireGuard)) {
      NetworksMessage state = state(near, far);
      near.networks().update(state);
      far.networks().update(state);
      try (NetworkNamespace there = far.open(task(4)); Server server = new Server(there);
          CallingTask caller = new CallingTask(near.open(task(3)))) {
        Pairs streams = Pairs.measure(pairs, () -> caller.stream(List.of(address(ENCRYPTED, 4)), millis),
            () -> caller.stream(List.of(address(CLEAR, 4)), millis));
        return Row.withoutGoal("TCP stream encrypted / in clear, between two", streams.ratio(), Row.number(
            "%.0f and %.0f Mbit/s; encrypted by %s", Median.of(streams.ours()) / MEGABIT_BYTES,
            Median.of(streams.plain()) / MEGABIT_BYTES, wireGuard.name()));
      } finally {
        near.release();
        far.release();
      }
    }
  }

  /** Starts a machine whose tunnel has the address that managers would give it. */
  private static Machine start(int number, Kernel kernel, WireGuard wireGuard) {
    Machine machine = Machine.start(number, kernel, new TunnelSettings(
        wireGuard, TunnelSettings.DEFAULT_PORT, () -> "", Path.of("/run/tunnel" + number)));
    Node.Builder node = Node.newBuilder().setId(Machine.id(number));
    node.getTunnelBuilder().setAddress(tunnelAddress(number));
    machine.networks().configure(node.build());
    return machine;
  }

  private static String tunnelAddress(int machine) {
    return "100.64.0." + machine;
  }

  private static NetworksMessage state(Machine near, Machine far) {
    NetworksMessage.Builder state = NetworksMessage.newBuilder().setComplete(true).setVersion(1);
    List.of(CLEAR, ENCRYPTED).forEach(network -> {
      state.addChangesBuilder().setNetwork(CarriedNetwork.newBuilder().setNetworkId(network.getId()).setNetwork(network));
      List.of(3, 4).forEach(machine -> state.addChangesBuilder().setEndpoint(NetworkEndpoint.newBuilder()
          .setTaskId("task" + machine).setNetworkId(network.getId()).setNodeId(Machine.id(machine)).setServing(true)
          .addAddresses(address(network, machine) + "/24")));
    });
    state.addChangesBuilder().setNode(node(3, near));
    state.addChangesBuilder().setNode(node(4, far));
    return state.build();
  }

  private static NetworkNode node(int number, Machine machine) {
    TunnelReport report = machine.networks().describe(NodeDescription.getDefaultInstance()).getTunnel();
    String endpoint = Machine.address(number) + ":" + report.getPort();
    NetworkNode.Builder node = NetworkNode.newBuilder().setNodeId(Machine.id(number)).setDataAddress(Machine.address(number))
        .setReady(true);
    node.getTunnelBuilder().setPublicKey(report.getPublicKey()).setAddress(tunnelAddress(number)).setInsideEndpoint(endpoint)
        .setOutsideEndpoint(endpoint);
    return node.build();
  }
}
