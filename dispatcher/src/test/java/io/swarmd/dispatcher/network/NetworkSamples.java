package io.swarmd.dispatcher.network;

import com.google.protobuf.ByteString;
import io.swarmd.api.Driver;
import io.swarmd.api.Endpoint.VirtualIP;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TunnelAdmission;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.api.v1.WatchNetworksRequest;
import io.swarmd.dispatcher.Samples;
import io.swarmd.model.node.NetworkLabels;
import java.util.List;

/** Objects with the allocations that the allocator would make. */
final class NetworkSamples {

  private NetworkSamples() {}

  static Network overlay(String id) {
    Network.Builder network = Network.newBuilder().setId(id).setDriverState(Driver.newBuilder().setName("overlay"));
    network.getSpecBuilder().getAnnotationsBuilder().setName(id);
    return network.build();
  }

  static Network ingress() {
    Network.Builder network = overlay("ingress").toBuilder();
    network.getSpecBuilder().setIngress(true);
    return network.build();
  }

  /** The network with its traffic in encrypted tunnels. */
  static Network encrypted(Network network) {
    Network.Builder builder = network.toBuilder();
    builder.getDriverStateBuilder().putOptions("encrypted", "").putOptions("swarmd.encryption", "wireguard");
    return builder.build();
  }

  /** A node that supports overlay networks and has an address in the ingress network. */
  static Node node(String id, NodeStatus.State state) {
    Node.Builder node = Samples.node(id, state).toBuilder();
    node.getStatusBuilder().setAddr("192.168.2.1");
    node.getDescriptionBuilder().setHostname("host-" + id).getEngineBuilder()
        .putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    return node.addAttachments(attachment("ingress", "10.0.0.2/24")).build();
  }

  /** A node with an admitted key. It is in a site of its own if the managers see it at another address than 192.168.2.1. */
  static Node withTunnel(Node node, String seenAt, String... unreachableIds) {
    ByteString key = ByteString.copyFromUtf8("key of " + node.getId());
    Node.Builder builder = node.toBuilder();
    builder.getStatusBuilder().setAddr(seenAt);
    builder.getDescriptionBuilder().setTunnel(TunnelReport.newBuilder().setPublicKey(key).setPort(51820)
        .addOwnAddresses("192.168.2.1").addAllUnreachableNodeIds(List.of(unreachableIds)));
    return builder.setTunnel(TunnelAdmission.newBuilder().setPublicKey(key).setAddress("100.64.0.7")).build();
  }

  static NetworkAttachment attachment(String networkId, String address) {
    return NetworkAttachment.newBuilder().setNetwork(networkId.equals("ingress") ? ingress() : overlay(networkId))
        .addAddresses(address).build();
  }

  static Task task(String id, String nodeId, String serviceId, TaskState state, List<String> networkIds) {
    Task.Builder task = Samples.task(id, nodeId, state).toBuilder().setServiceId(serviceId);
    task.getServiceAnnotationsBuilder().setName(serviceId);
    networkIds.forEach(networkId -> task.addNetworks(attachment(networkId, "10.0.1.7/24")));
    return task.build();
  }

  static PortConfig port(int published) {
    return PortConfig.newBuilder().setPublishMode(PublishMode.INGRESS).setPublishedPort(published).setTargetPort(80)
        .build();
  }

  static Task publishing(Task task, int... ports) {
    Task.Builder builder = task.toBuilder();
    for (int port : ports) {
      builder.getEndpointBuilder().addPorts(port(port));
    }
    return builder.build();
  }

  static Service service(String id, List<String> networkIds, int... ports) {
    Service.Builder service = Service.newBuilder().setId(id);
    service.getSpecBuilder().getAnnotationsBuilder().setName(id);
    service.getEndpointBuilder().getSpecBuilder();
    for (String networkId : networkIds) {
      service.getSpecBuilder().getTaskBuilder().addNetworks(
          NetworkAttachmentConfig.newBuilder().setTarget(networkId).addAliases("alias-" + id));
      service.getEndpointBuilder().addVirtualIps(
          VirtualIP.newBuilder().setNetworkId(networkId).setAddr("10.0.1.3/24"));
    }
    for (int port : ports) {
      service.getEndpointBuilder().addPorts(port(port));
    }
    return service.build();
  }

  static WatchNetworksRequest request(long knownVersion) {
    return WatchNetworksRequest.newBuilder().setKnownVersion(knownVersion).setKnowsPortRanges(true).build();
  }
}
