package io.swarmd.dispatcher.network;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.NetworkCarrier;
import java.util.List;

/**
 * Describes Docker Engines and their tasks to nodes that run swarmd. Only IPv4 is used, because Engines exchange no other
 * addresses. Pure.
 */
final class EngineItems {

  private EngineItems() {}

  /** The endpoint of a task. It has no names in the ingress network, because nobody resolves names there. */
  static NetworkEndpoint endpoint(Task task, NetworkAttachment attachment, NodeDescription node, boolean serving) {
    NetworkEndpoint.Builder endpoint = AttachedTask.endpoint(task, attachment, node, serving).toBuilder()
        .clearAddresses().addAllAddresses(ipv4(attachment));
    if (NetworkTraits.ingress(attachment.getNetwork())) {
      endpoint.clearNames();
    }
    return endpoint.build();
  }

  /** The source addresses of connections that an Engine forwards from virtual IPs. Tasks send their replies to them. */
  static List<NetworkEndpoint> balancers(Node node) {
    return NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE ? List.of() : node.getAttachmentsList().stream()
        .filter(attachment -> NetworkKind.isOverlay(attachment.getNetwork()) && !ipv4(attachment).isEmpty())
        .map(attachment -> NetworkEndpoint.newBuilder().setTaskId(node.getId())
            .setNetworkId(attachment.getNetwork().getId()).setNodeId(node.getId()).addAllAddresses(ipv4(attachment))
            .build())
        .toList();
  }

  private static List<String> ipv4(NetworkAttachment attachment) {
    return attachment.getAddressesList().stream().filter(address -> address.indexOf(':') < 0).toList();
  }
}
