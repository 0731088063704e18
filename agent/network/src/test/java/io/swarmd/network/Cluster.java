package io.swarmd.network;

import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.IngressShare;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.state.ClusterNetworks;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a cluster's network state. Network 7, for example, has the name net7, the subnets 10.0.7.0/24 and fd00:7::/64, the
 * gateways .1 and ::1, and the VXLAN id 4007.
 */
public final class Cluster {

  private final List<NetworkChange> changes = new ArrayList<>();

  public static Network network(int number) {
    Network.Builder network = Network.newBuilder().setId("net" + number);
    network.getSpecBuilder().getAnnotationsBuilder().setName("net" + number);
    network.getDriverStateBuilder().setName("overlay")
        .putOptions("com.docker.network.driver.overlay.vxlanid_list", (4000 + number) + "," + (5000 + number));
    network.getIpamBuilder()
        .addConfigs(IPAMConfig.newBuilder().setFamily(IPAMConfig.AddressFamily.IPV4)
            .setSubnet("10.0." + number + ".0/24").setGateway("10.0." + number + ".1"))
        .addConfigs(IPAMConfig.newBuilder().setFamily(IPAMConfig.AddressFamily.IPV6)
            .setSubnet("fd00:" + number + "::/64").setGateway("fd00:" + number + "::1"));
    return network.build();
  }

  /** Returns a network whose traffic between nodes goes through tunnels. */
  public static Network encrypted(int number) {
    Network.Builder network = network(number).toBuilder();
    network.getSpecBuilder().getDriverConfigBuilder().putOptions("encrypted", "");
    network.getDriverStateBuilder().putOptions(NetworkTraits.ENCRYPTION, NetworkTraits.WIREGUARD);
    return network.build();
  }

  public static Network ingress(int number) {
    Network.Builder network = network(number).toBuilder();
    network.getSpecBuilder().setIngress(true);
    return network.build();
  }

  /** Returns the addresses of a task in a network. */
  public static List<String> addresses(int network, int host) {
    return List.of("10.0." + network + "." + host + "/24", "fd00:" + network + "::" + Integer.toHexString(host) + "/64");
  }

  public Cluster node(String id, String address, boolean ready, String... ingress) {
    changes.add(NetworkChange.newBuilder().setNode(NetworkNode.newBuilder().setNodeId(id).setDataAddress(address)
        .setReady(ready).addAllIngressAddresses(List.of(ingress))).build());
    return this;
  }

  public Cluster node(NetworkNode node) {
    changes.add(NetworkChange.newBuilder().setNode(node).build());
    return this;
  }

  /** Adds a node that is a Docker Engine. */
  public Cluster engine(String id, String address) {
    changes.add(NetworkChange.newBuilder().setNode(NetworkNode.newBuilder().setNodeId(id).setDataAddress(address)
        .setReady(true).setEngine(true)).build());
    return this;
  }

  public Cluster with(Network network) {
    changes.add(NetworkChange.newBuilder().setNetwork(
        CarriedNetwork.newBuilder().setNetworkId(network.getId()).setNetwork(network)).build());
    return this;
  }

  /** Adds a service whose virtual IPs end with this number. */
  public Cluster service(int network, String id, int host) {
    NetworkService.Builder service = NetworkService.newBuilder().setServiceId(id).setName(id).setNetworkId("net" + network);
    addresses(network, host).forEach(address -> service.addVirtualAddresses(address.replaceAll("/.*", "")));
    changes.add(NetworkChange.newBuilder().setService(service).build());
    return this;
  }

  /** Adds a task of a service, named after its address. */
  public Cluster task(int network, String service, String node, int host, boolean serving) {
    return task("task" + host, network, service, node, host, serving);
  }

  public Cluster task(String id, int network, String service, String node, int host, boolean serving) {
    changes.add(NetworkChange.newBuilder().setEndpoint(NetworkEndpoint.newBuilder()
        .setTaskId(id).setNetworkId("net" + network).setServiceId(service).setNodeId(node)
        .addAllAddresses(addresses(network, host)).setServing(serving)).build());
    return this;
  }

  /** Adds a node's task behind a published TCP port. */
  public Cluster share(int port, String node) {
    changes.add(NetworkChange.newBuilder().setShare(IngressShare.newBuilder().setPublishedPort(port).setNodeId(node).setTasks(1))
        .build());
    return this;
  }

  /** Returns the complete state, as managers send it at the start of a session. */
  public NetworksMessage message() {
    return NetworksMessage.newBuilder().setComplete(true).setVersion(changes.size()).addAllChanges(changes).build();
  }

  public ClusterNetworks state() {
    return ClusterNetworks.NOTHING.after(message());
  }
}
