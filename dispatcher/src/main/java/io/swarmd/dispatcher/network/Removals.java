package io.swarmd.dispatcher.network;

import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.IngressShare;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.model.port.PortRange;

/** Changes that remove an item. They contain only its ids, and therefore also serve as its key. */
final class Removals {

  private static final NetworkChange REMOVED = NetworkChange.newBuilder().setRemoved(true).build();

  private Removals() {}

  static NetworkChange node(String nodeId) {
    return REMOVED.toBuilder().setNode(NetworkNode.newBuilder().setNodeId(nodeId)).build();
  }

  static NetworkChange network(String networkId) {
    return REMOVED.toBuilder().setNetwork(CarriedNetwork.newBuilder().setNetworkId(networkId)).build();
  }

  static NetworkChange endpoint(String networkId, String taskId) {
    return REMOVED.toBuilder()
        .setEndpoint(NetworkEndpoint.newBuilder().setNetworkId(networkId).setTaskId(taskId)).build();
  }

  static NetworkChange service(String networkId, String serviceId) {
    return REMOVED.toBuilder()
        .setService(NetworkService.newBuilder().setNetworkId(networkId).setServiceId(serviceId)).build();
  }

  static NetworkChange port(PortRange ports) {
    return REMOVED.toBuilder().setPort(IngressPort.newBuilder().setProtocol(ports.protocol()).setPublishedPort(ports.first())
        .setLastPort(ports.lastPortField())).build();
  }

  static NetworkChange share(PortRange ports, String nodeId) {
    return REMOVED.toBuilder().setShare(IngressShare.newBuilder().setProtocol(ports.protocol()).setPublishedPort(ports.first())
        .setLastPort(ports.lastPortField()).setNodeId(nodeId)).build();
  }

  /** The removal of the item in a change. */
  static NetworkChange of(NetworkChange change) {
    return switch (change.getItemCase()) {
      case NODE -> node(change.getNode().getNodeId());
      case NETWORK -> network(change.getNetwork().getNetworkId());
      case ENDPOINT -> endpoint(change.getEndpoint().getNetworkId(), change.getEndpoint().getTaskId());
      case SERVICE -> service(change.getService().getNetworkId(), change.getService().getServiceId());
      case PORT -> port(PortRange.of(change.getPort()));
      case SHARE -> share(PortRange.of(change.getShare()), change.getShare().getNodeId());
      case DOOR -> REMOVED.toBuilder().setDoor(DoorConfig.getDefaultInstance()).build();
      case ROUTE -> REMOVED.toBuilder().setRoute(DoorRoute.newBuilder().setName(change.getRoute().getName())).build();
      case CERTIFICATE ->
          REMOVED.toBuilder().setCertificate(DoorCertificate.newBuilder().setHost(change.getCertificate().getHost())).build();
      case ITEM_NOT_SET -> throw new IllegalArgumentException("the change has no item");
    };
  }
}
