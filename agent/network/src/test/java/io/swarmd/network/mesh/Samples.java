package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.IngressShare;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.Provider;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Nodes n1, n2 ... with addresses 10.0.0.1, 10.0.0.2 ... in the ingress network, and their services. */
final class Samples {

  private Samples() {}

  static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  static NetworkNode node(int number, boolean ready) {
    return NetworkNode.newBuilder().setNodeId("n" + number).addIngressAddresses("10.0.0." + number + "/24")
        .addAddresses(Provider.publicIpv4(number).toString()).addAddresses(Provider.publicIpv6(number).toString())
        .setDataAddress(Provider.privateAddress(number).toString()).setReady(ready).build();
  }

  static List<IngressPeer> peers(int... numbers) {
    return Arrays.stream(numbers).mapToObj(n -> new IngressPeer("n" + n, address("10.0.0." + n))).toList();
  }

  /** Returns a state with these nodes, all ready, and the published TCP port 8080 with target port 80 and tasks on some nodes. */
  static ClusterNetworks networks(int nodes, Map<Integer, Integer> tasksOfNode) {
    return networks(PortConfig.Protocol.TCP, nodes, tasksOfNode);
  }

  static ClusterNetworks networks(PortConfig.Protocol protocol, int nodes, Map<Integer, Integer> tasksOfNode) {
    NetworksMessage.Builder message = NetworksMessage.newBuilder().setComplete(true);
    for (int number = 1; number <= nodes; number++) {
      message.addChanges(NetworkChange.newBuilder().setNode(node(number, true)));
    }
    message.addChangesBuilder().setPort(
        IngressPort.newBuilder().setProtocol(protocol).setPublishedPort(8080).setTargetPort(80));
    tasksOfNode.forEach((node, tasks) -> message.addChangesBuilder().setShare(
        IngressShare.newBuilder().setProtocol(protocol).setPublishedPort(8080).setNodeId("n" + node).setTasks(tasks)));
    return ClusterNetworks.NOTHING.after(message.build());
  }

  static LocalTask task(String id, boolean serving, PortConfig.PublishMode mode, int published, String... addresses) {
    Task.Builder task = Task.newBuilder().setId(id);
    task.getEndpointBuilder().addPorts(PortConfig.newBuilder()
        .setTargetPort(80).setPublishedPort(published).setPublishMode(mode));
    return new LocalTask(task.build(),
        new OutsideLink("swarmd-gw", Arrays.stream(addresses).map(Samples::address).toList()), serving);
  }
}
