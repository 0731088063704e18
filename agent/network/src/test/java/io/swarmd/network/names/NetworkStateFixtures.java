package io.swarmd.network.names;

import io.swarmd.api.Annotations;
import io.swarmd.api.Driver;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.network.state.ClusterNetworks;
import java.util.List;
import java.util.stream.Stream;

/** Builds network state as managers send it. The id of a network is its name. */
public final class NetworkStateFixtures {

  private NetworkStateFixtures() {}

  public static ClusterNetworks of(NetworkChange... changes) {
    return ClusterNetworks.NOTHING.after(
        NetworksMessage.newBuilder().setComplete(true).setVersion(1).addAllChanges(List.of(changes)).build());
  }

  public static Network overlay(String name, boolean internal) {
    return Network.newBuilder().setId(name).setDriverState(Driver.newBuilder().setName("overlay"))
        .setSpec(NetworkSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(name)).setInternal(internal))
        .build();
  }

  public static NetworkChange network(String name) {
    return NetworkChange.newBuilder()
        .setNetwork(CarriedNetwork.newBuilder().setNetworkId(name).setNetwork(overlay(name, false))).build();
  }

  public static NetworkChange node(String id, boolean ready) {
    return NetworkChange.newBuilder().setNode(NetworkNode.newBuilder().setNodeId(id).setReady(ready)).build();
  }

  /** @param aliases all names, starting with the service's own */
  public static NetworkChange service(String network, List<String> aliases, String... virtualAddresses) {
    return NetworkChange.newBuilder().setService(NetworkService.newBuilder()
        .setServiceId(aliases.getFirst()).setNetworkId(network).setName(aliases.getFirst())
        .addAllAliases(aliases.subList(1, aliases.size())).addAllVirtualAddresses(List.of(virtualAddresses))).build();
  }

  /** Adds a task on node "n1" that takes new connections. */
  public static NetworkChange task(String network, String service, List<String> names, String... addresses) {
    return endpoint(network, service, "n1", true, names, addresses);
  }

  public static NetworkChange endpoint(
      String network, String service, String node, boolean serving, List<String> names, String... addresses) {
    return NetworkChange.newBuilder().setEndpoint(NetworkEndpoint.newBuilder()
        .setTaskId(names.getFirst()).setNetworkId(network).setServiceId(service).setNodeId(node).setServing(serving)
        .addAllNames(names).addAllAddresses(List.of(addresses))).build();
  }

  public static Task taskIn(String id, Network... networks) {
    return Task.newBuilder().setId(id).addAllNetworks(
        Stream.of(networks).map(network -> NetworkAttachment.newBuilder().setNetwork(network).build()).toList()).build();
  }
}
